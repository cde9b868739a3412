import { beforeEach, describe, expect, it } from '@jest/globals';
import { Candidates } from '../../../../src/mesh/protocol/candidates.ts';
import { MeshCore } from '../../../../src/mesh/protocol/core.ts';
import { newMeshParts } from '../../../../src/mesh/protocol/mesh-parts.ts';
import { compileOptions, type MeshOptions } from '../../../../src/mesh/protocol/options.ts';
import type { ShardState } from '../../../../src/mesh/protocol/shard-state.ts';
import { SiteWaits } from '../../../../src/mesh/protocol/site-waits.ts';

const DIED_AT_MS = 10_000;

let core: MeshCore;
let candidates: Candidates;
let state: ShardState;

function start(options: Partial<MeshOptions> = {}): void {
  const settings = compileOptions({
    self: { pod: 'A', bootId: 'a1' },
    roster: { number: 1, members: [] },
    shards: ['T'],
    source: { read: () => undefined },
    protectTimeoutMs: 50,
    ...options,
  });
  core = new MeshCore(settings, 0, () => 0.5);
  const { evidence, roster } = newMeshParts(core, undefined, undefined);
  candidates = new Candidates(core, evidence, new SiteWaits({ core, evidence, roster }));
  for (const pod of ['B', 'C']) core.addPeer(pod, 'proxy');
  const shard = core.shard('T');
  if (shard === undefined) throw new Error('no shard');
  state = shard;
}

/** Lets the owner B die while A is its standby at this index, with a complete copy. */
function ownerDies(standbys: string[]): void {
  const owner = core.peers.get('B');
  if (owner === undefined) throw new Error('no peer');
  core.advance(DIED_AT_MS);
  Object.assign(owner, { boot: 'b1', exitedAtMs: DIED_AT_MS });
  state.owner = { epoch: 1, pod: 'B', boot: 'b1' };
  state.standbys = standbys;
  state.copy = { epoch: 1, sequence: 9, synced: true };
  state.heartbeatAtMs = DIED_AT_MS;
  state.orphanSinceMs = DIED_AT_MS;
}

beforeEach(() => {
  start();
});

describe('Candidates', () => {
  it('lets standbys in sync claim in order, 20 ms apart', () => {
    ownerDies(['A', 'C']);
    expect(candidates.of(state)).toMatchObject({
      reason: 'dead',
      rank: 0,
      dueAtMs: DIED_AT_MS,
      inSync: true,
    });
    state.standbys = ['C', 'A'];
    expect(candidates.of(state)).toMatchObject({ reason: 'dead', rank: 1, dueAtMs: DIED_AT_MS + 20 });
  });

  it('waits for failover.delay before a takeover', () => {
    start({ failoverDelayMs: 300 });
    ownerDies(['A']);
    expect(candidates.of(state)).toMatchObject({ reason: 'dead', dueAtMs: DIED_AT_MS + 300 });
  });

  it('waits for a failover.delay that is set later', () => {
    core.tune({ failoverDelayMs: 300, protectTimeoutMs: 50 });
    ownerDies(['A']);
    expect(candidates.of(state)).toMatchObject({ dueAtMs: DIED_AT_MS + 300 });
  });

  it('lets a standby whose copy is not in sync claim 2 s later, with a worse rank', () => {
    ownerDies(['A', 'C']);
    state.copy.synced = false;
    expect(candidates.of(state)).toMatchObject({ rank: 100, dueAtMs: DIED_AT_MS + 2000, inSync: false });
  });

  it('claims a released shard only once its copy has reached the final position', () => {
    ownerDies(['A']);
    state.orphanSinceMs = Infinity;
    state.release = { epoch: 1, to: 'A', sequence: 10 };
    expect(candidates.of(state)).toBeUndefined();
    state.copy.sequence = 10;
    expect(candidates.of(state)).toMatchObject({ reason: 'handover', dueAtMs: DIED_AT_MS });
    state.release.to = 'C';
    expect(candidates.of(state)).toBeUndefined();
  });

  it('lets the preferred pod claim a vacant shard first', () => {
    core.setShards([{ shard: 'T', placement: ['A'] }]);
    const preferred = candidates.of(state);
    expect(preferred).toMatchObject({ reason: 'vacant', rank: 200, dueAtMs: 2000 });
    core.setShards([{ shard: 'T', placement: ['C'] }]);
    expect(candidates.of(state)?.dueAtMs).toBeGreaterThanOrEqual(4000);
  });

  it('never lets a witness claim', () => {
    core.role = 'witness';
    expect(candidates.of(state)).toBeUndefined();
  });
});
