import { beforeEach, describe, expect, it } from '@jest/globals';
import { MeshCore } from '../../../../src/mesh/protocol/core.ts';
import type { Peer } from '../../../../src/mesh/protocol/peer.ts';
import { Evidence } from '../../../../src/mesh/protocol/evidence.ts';
import { compileOptions } from '../../../../src/mesh/protocol/options.ts';

let core: MeshCore;
let evidence: Evidence;
let peer: Peer;

/** Lets time pass in small steps, as it does for a process that is awake. */
function stayAwake(forMs: number): void {
  for (let ms = 0; ms < forMs; ms += 50) core.advance(core.nowMs + 50);
}

beforeEach(() => {
  const settings = compileOptions({
    self: { pod: 'A', bootId: 'a1' },
    roster: { number: 1, members: [{ pod: 'A', role: 'proxy' }] },
    shards: ['T'],
    source: { read: () => undefined },
    protectTimeoutMs: 50,
  });
  core = new MeshCore(settings, 5000, () => 0.5);
  evidence = new Evidence(core);
  core.addPeer('B', 'proxy');
  const added = core.peers.get('B');
  if (added === undefined) throw new Error('no peer');
  peer = added;
  peer.boot = 'b1';
});

describe('Evidence about a peer', () => {
  it('considers a peer dead after suspectAfter of silence, counted from the start of this process', () => {
    stayAwake(950);
    expect(evidence.alive('B')).toBe(true);
    stayAwake(50);
    expect(evidence.peerDeath(peer)).toMatch(/silent/);
    core.recordContact(peer, 'b1');
    expect(evidence.alive('B')).toBe(true);
  });

  it('ignores signs of life from a former process of the pod', () => {
    stayAwake(1000);
    core.recordContact(peer, 'b0');
    expect(evidence.alive('B')).toBe(false);
  });

  it('does not count a peer as silent because this process was paused', () => {
    core.advance(core.nowMs + 60_000);
    expect(evidence.alive('B')).toBe(true);
  });

  it('considers a peer dead that closed its stream and refuses connections', () => {
    peer.exitedAtMs = core.nowMs;
    expect(evidence.peerDeath(peer)).toMatch(/refuses/);
  });

  it('calls a peer silent unless its process is known to have ended', () => {
    expect(evidence.isSilent('B')).toBe(false);
    stayAwake(1000);
    expect(evidence.isSilent('B')).toBe(true);
    peer.exitedAtMs = core.nowMs;
    expect(evidence.isSilent('B')).toBe(false);
  });
});

describe('Evidence about an owner', () => {
  /** Why this owner, which became known at that time, counts as dead. */
  function death(pod: string, boot: string, knownSinceMs: number): string | undefined {
    const state = core.shard('T');
    if (state === undefined) throw new Error('no shard');
    state.owner = { epoch: 1, pod, boot };
    state.ownerSinceMs = knownSinceMs;
    return evidence.ownerDeath(state);
  }

  it('considers an owner dead when its pod has restarted', () => {
    expect(death('A', 'a0', 0)).toMatch(/restarted/);
    expect(death('A', 'a1', 0)).toBeUndefined();
    peer.oldBoots.add('b0');
    expect(death('B', 'b0', core.nowMs)).toMatch(/restarted/);
  });

  it('treats an owner with an unknown boot id as a newer process until the current one answers a later probe', () => {
    const knownSinceMs = core.nowMs;
    expect(death('B', 'b2', knownSinceMs)).toBeUndefined();
    peer.confirmedAtMs = knownSinceMs + 1;
    expect(death('B', 'b2', knownSinceMs)).toMatch(/restarted/);
  });

  it('considers an owner that was never a member dead suspectAfter after the start', () => {
    expect(death('X', 'x', 0)).toBeUndefined();
    stayAwake(1000);
    expect(death('X', 'x', 0)).toMatch(/not a member/);
  });

  it('considers a removed owner dead suspectAfter after its removal, since its lease may have been renewed until then', () => {
    stayAwake(3000);
    core.removePeer('B');
    expect(death('B', 'b1', 0)).toBeUndefined();
    stayAwake(950);
    expect(death('B', 'b1', 0)).toBeUndefined();
    stayAwake(50);
    expect(death('B', 'b1', 0)).toMatch(/not a member/);
  });

  it('withholds the lease of a deaf owner, and considers it dead suspectAfter later', () => {
    const state = core.shard('T');
    if (state === undefined) throw new Error('no shard');
    state.deafSinceAwakeMs = core.awakeMs;
    for (let ms = 0; ms < 450; ms += 50) {
      core.recordContact(peer, 'b1');
      stayAwake(50);
    }
    expect(evidence.withholds(state)).toBe(false);
    stayAwake(50);
    expect(evidence.withholds(state)).toBe(true);
    for (let ms = 0; ms < 950; ms += 50) {
      core.recordContact(peer, 'b1');
      stayAwake(50);
    }
    expect(death('B', 'b1', core.nowMs)).toBeUndefined();
    stayAwake(50);
    expect(death('B', 'b1', core.nowMs)).toMatch(/receives no probe responses/);
  });
});
