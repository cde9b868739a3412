import { beforeEach, describe, expect, it } from '@jest/globals';
import { EPOCHS_PER_RESET } from '../../../../src/common/epoch.ts';
import { MeshCore } from '../../../../src/mesh/protocol/core.ts';
import { Directory } from '../../../../src/mesh/protocol/directory.ts';
import type { Peer } from '../../../../src/mesh/protocol/peer.ts';
import type { RosterFrame } from '../../../../src/mesh/protocol/message.ts';
import { compileOptions, type Member } from '../../../../src/mesh/protocol/options.ts';
import { Roster } from '../../../../src/mesh/protocol/roster.ts';
import type { VoterState } from '../../../../src/mesh/protocol/voter-file.ts';
import { VoterMemory } from '../../../../src/mesh/protocol/voter-memory.ts';

const MEMBERS: Member[] = ['A', 'B', 'C'].map((pod) => ({ pod, role: 'proxy' }));

let core: MeshCore;
let memory: VoterMemory;
let roster: Roster;

function start(stored?: VoterState, number = 1): void {
  const settings = compileOptions({
    self: { pod: 'A', bootId: 'a1' },
    roster: { number, members: MEMBERS },
    shards: ['T'],
    source: { read: () => undefined },
    protectTimeoutMs: 50,
  });
  core = new MeshCore(settings, 0, () => 0.5);
  memory = new VoterMemory(core, stored);
  const directory = new Directory(core, (pod) => {
    roster.removePeer(pod);
  });
  roster = new Roster({ core, memory, directory }, stored);
}

/** Completes the write of the voter file. */
function save(): void {
  memory.flush(roster.latest);
  for (const effect of core.takeEffects()) if (effect.kind === 'save') memory.saved(effect.token);
}

function peer(pod: string, voterId: string): Peer {
  const found = core.peers.get(pod);
  if (found === undefined) throw new Error(`no ${pod}`);
  found.voterId = voterId;
  found.rosterDigest = roster.digest;
  return found;
}

/** Delivers a roster frame of `pod` with the voter ids that it has bound. */
function receiveFrom(
  pod: string,
  ids: Record<string, string>,
  rest: Partial<RosterFrame> & { replaced?: string } = {},
): void {
  const frame: RosterFrame = {
    kind: 'roster',
    number: roster.number,
    resets: 0,
    members: MEMBERS.map((member) => ({
      ...member,
      mesh: '',
      voterId: ids[member.pod] ?? '',
      replaced: member.pod === rest.replaced,
    })),
    floor: [],
    granted: [],
    lost: [],
    ...rest,
  };
  roster.receive(peer(pod, ids[pod] ?? ''), frame);
}

beforeEach(() => {
  start();
});

describe('Roster, binding voter ids to names', () => {
  it('gives an id a vote once a majority has bound it on disk', () => {
    roster.bindPeer(peer('B', 'b'));
    expect(roster.isVoter('B', 'b')).toBe(false);
    save();
    expect(roster.isVoter('B', 'b')).toBe(false);
    receiveFrom('B', { B: 'b' });
    save();
    expect(roster.isVoter('B', 'b')).toBe(true);
    expect(roster.isVoter('B', 'other')).toBe(false);
    expect(roster.isVoter('X', 'b')).toBe(false);
  });

  it('gives no vote to a second id under the same name', () => {
    roster.bindPeer(peer('B', 'b'));
    roster.bindPeer(peer('B', 'b2'));
    receiveFrom('C', { B: 'b2', C: 'c' });
    save();
    expect(roster.members.find((member) => member.pod === 'B')?.voterId).toBe('b');
    expect(roster.isVoter('B', 'b2')).toBe(false);
  });

  it('gives a new voter a vote once a majority knows no other id of it', () => {
    save();
    expect(roster.selfVotes).toBe(false);
    receiveFrom('B', { B: 'b' });
    save();
    receiveFrom('B', { B: 'b', A: memory.voterId });
    expect(roster.selfVotes).toBe(true);
  });

  it('gives no vote to a voter that lost its file, and reports it', () => {
    receiveFrom('B', { B: 'b', A: 'lost' });
    expect(core.takeEffects()).toContainEqual(expect.objectContaining({ code: 'not-a-voter' }));
    save();
    receiveFrom('C', { C: 'c' });
    save();
    expect(roster.selfVotes).toBe(false);
  });

  it('under a higher number, accepts a new id that a majority of the others confirms, and takes their grants as its floor', () => {
    receiveFrom('B', { B: 'b', A: memory.voterId }, { replaced: 'A', granted: [{ shard: 'T', epoch: 7 }] });
    save();
    expect(roster.selfVotes).toBe(false);
    receiveFrom('C', { C: 'c', A: memory.voterId }, { replaced: 'A', granted: [{ shard: 'T', epoch: 5 }] });
    save();
    expect(roster.selfVotes).toBe(true);
    expect(memory.floor('T')).toBe(7);
  });
});

describe('Roster', () => {
  const grown = { number: 2, members: [...MEMBERS, { pod: 'D', role: 'proxy' as const }] };

  it('puts a newer roster and its floor in force once it is on disk', () => {
    roster.adopt({ ...grown, floor: new Map([['T', 4]]) });
    expect(roster.number).toBe(1);
    save();
    expect([roster.number, roster.majority, memory.floor('T')]).toEqual([2, 3, 4]);
    expect(core.peers.has('D')).toBe(true);
  });

  it('ignores a floor that would block all claims under it', () => {
    const floor = new Map([
      ['T', 2 * EPOCHS_PER_RESET],
      ['U', EPOCHS_PER_RESET + 4],
    ]);
    roster.adopt({ ...grown, resets: 1, floor });
    save();
    expect([memory.floor('T'), memory.floor('U')]).toEqual([0, EPOCHS_PER_RESET + 4]);
  });

  it('never forgets a reset, although a config file does, and learns of one from a peer with the same roster', () => {
    roster.adopt({ ...grown, resets: 2 });
    save();
    roster.adopt({ ...grown, number: 3 });
    save();
    expect([roster.number, roster.resets, roster.isFenced]).toEqual([3, 2, false]);
    start();
    roster.noteResets(1);
    expect(roster.isFenced).toBe(true);
    receiveFrom('B', {}, { resets: 1 });
    expect([roster.resets, roster.isFenced]).toEqual([1, false]);
  });

  it('never returns to an older roster', () => {
    roster.adopt(grown);
    save();
    roster.adopt({ number: 2, members: MEMBERS });
    roster.adopt({ number: 1, members: MEMBERS });
    receiveFrom('B', {}, { number: 1 });
    save();
    expect([roster.number, roster.members.length]).toEqual([2, 4]);
  });

  it('adopts a newer roster from any peer', () => {
    receiveFrom('B', {}, { number: 5 });
    save();
    expect(roster.number).toBe(5);
  });

  it('detects a conflict from a roster frame, not from older probes of the same peer', () => {
    const other = peer('B', 'b');
    roster.adopt(grown);
    save();
    expect(other.rosterDigest).not.toBe(roster.digest);
    const members = grown.members.map((member) => ({ ...member, mesh: '', voterId: '', replaced: false }));
    const frame = {
      kind: 'roster' as const,
      number: 2,
      resets: 0,
      members,
      floor: [],
      granted: [],
      lost: [],
    };
    roster.receive(other, frame);
    expect(roster.conflict).toBe(false);
    roster.receive(other, { ...frame, members: members.slice(1) });
    expect(roster.conflict).toBe(true);
  });

  it('binds voter ids again under a new number', () => {
    roster.bindPeer(peer('B', 'b'));
    receiveFrom('B', { B: 'b' });
    save();
    expect(roster.isVoter('B', 'b')).toBe(true);
    roster.adopt(grown);
    save();
    expect(roster.isVoter('B', 'b')).toBe(false);
  });

  it('starts with the newer one of the voter file and the configuration', () => {
    const stored = {
      number: 4,
      resets: 0,
      lost: [],
      members: [{ pod: 'A', role: 'proxy' as const, mesh: '', voterId: 'a', replaced: false, formerId: '' }],
    };
    start({ voterId: 'a', roster: stored, grants: [], floor: [] }, 3);
    expect([roster.number, roster.selfVotes]).toEqual([4, true]);
    start({ voterId: 'a', roster: stored, grants: [], floor: [] }, 9);
    expect(roster.number).toBe(9);
  });

  it('is in conflict with a peer that has other members under the same number', () => {
    const other = peer('B', 'b');
    other.roster = 1;
    expect(roster.conflict).toBe(false);
    other.rosterDigest = 1;
    expect(roster.conflict).toBe(true);
    other.roster = 2;
    expect(roster.conflict).toBe(false);
  });
});
