import { afterEach, describe, expect, it } from '@jest/globals';
import { CopyStore, type MergeResult } from '../../src/mesh/protocol/copy-store.ts';
import { MeshCore } from '../../src/mesh/protocol/core.ts';
import { EndedKeys } from '../../src/mesh/protocol/ended-keys.ts';
import { Evidence } from '../../src/mesh/protocol/evidence.ts';
import { Lease } from '../../src/mesh/protocol/lease.ts';
import type { LeaseAnswer, RecordItem, VoteAnswer } from '../../src/mesh/protocol/message.ts';
import type { Role } from '../../src/mesh/protocol/options.ts';
import type { Owner } from '../../src/mesh/protocol/owner.ts';
import { Ownership } from '../../src/mesh/protocol/ownership.ts';
import { Roster } from '../../src/mesh/protocol/roster.ts';
import type { Attempt, ShardState } from '../../src/mesh/protocol/shard-state.ts';
import { VoterMemory } from '../../src/mesh/protocol/voter-memory.ts';
import { Voter } from '../../src/mesh/protocol/voter.ts';
import { nightlyTest } from '../nightly.ts';
import { runChaos } from './chaos.ts';
import { runResetChaos } from './reset-chaos.ts';
import { cutBoth, settled, standbys } from './settled-world.ts';

/*
 * Tests of the simulation itself. Each breaks a rule of the protocol on purpose by patching a prototype, and expects the simulation to
 * notice.
 */

const SEEDS = 120;
const restores: (() => void)[] = [];

function define(
  target: object,
  name: string,
  change: (former: PropertyDescriptor) => PropertyDescriptor,
): void {
  const former = Object.getOwnPropertyDescriptor(target, name);
  if (former === undefined) throw new Error(`no ${name} to patch`);
  Object.defineProperty(target, name, change(former));
  restores.push(() => Object.defineProperty(target, name, former));
}

/** Replaces a method; `change` receives the object, the original method and its arguments. */
function around<T extends object, A extends unknown[], R>(
  target: T,
  name: keyof T & string,
  change: (self: T, method: (...args: A) => R, ...args: A) => R,
): void {
  define(target, name, (former) => {
    const method = former.value as (...args: A) => R;
    return {
      ...former,
      value(this: T, ...args: A): R {
        return change(this, (...given) => method.apply(this, given), ...args);
      },
    };
  });
}

afterEach(() => {
  for (const restore of restores.splice(0)) restore();
});

const NO_VIOLATION = 'no violation';

/** The first violation that the simulation reports in this scenario. */
function violationIn(scenario: () => void): string {
  try {
    scenario();
    return NO_VIOLATION;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

function randomFaults(): void {
  for (let seed = 1; seed <= SEEDS; seed++) runChaos(seed);
}

/** The voter that elected the second owner crashes before the grant is on disk, restarts, and could elect another one. */
function voterCrashesAfterGrant(): void {
  const world = settled();
  world.network.conditions = { ...world.network.conditions, diskMs: [300, 300] };
  world.node('A').crash(true);
  const [winner = '', voter = ''] = ['B', 'C'].sort(
    (a, b) => standbys(world, a).indexOf(a) - standbys(world, b).indexOf(b),
  );
  world.runUntil(() => world.epoch() > 1, 5000);
  for (const pod of ['A', voter]) cutBoth(world, winner, pod);
  world.node(voter).crash();
  world.run(50);
  world.node('A').start();
  world.node(voter).start();
  world.run(6000);
}

/** C reaches the owner and the claimant, which do not reach each other. It answers a probe of the owner and restarts. */
function voterRestartsBetweenOwnerAndClaimant(): void {
  const world = settled();
  cutBoth(world, 'A', 'B');
  world.run(3000);
  for (let time = 0; time < 20 && world.actor() === 'A'; time++) {
    world.node('C').crash();
    world.network.cut('A', 'C');
    world.run(5);
    world.node('C').start();
    world.run(300);
    world.network.heal('A', 'C');
    world.run(1500);
  }
}

/** Cuts off one owner after the other until another pod acts, and reconnects it, first to the pod that does not act. */
function ownersAreCutOffInTurn(): void {
  const world = settled();
  for (let time = 0; time < 20; time++) {
    const owner = world.actor() ?? '';
    const others = ['A', 'B', 'C'].filter((pod) => pod !== owner);
    for (const pod of others) cutBoth(world, owner, pod);
    world.run(3000 + 13 * time);
    const voter = others.find((pod) => pod !== world.actor()) ?? '';
    world.network.heal(owner, voter);
    world.network.heal(voter, owner);
    world.run(100);
    world.network.healAll();
    world.run(1000);
  }
}

/** Only C receives the owner's probes, and the owner receives nothing. It hears C again about when C considers it dead. */
function deafOwnerRecoversLate(): void {
  for (let seed = 1; seed <= 40; seed++) {
    const world = settled({}, seed);
    cutBoth(world, 'A', 'B');
    world.network.cut('C', 'A');
    world.run(2100 + 10 * seed);
    world.network.heal('C', 'A');
    world.run(2000);
  }
}

/** The other pods remove the owner from the roster and from their peers without its knowledge, at any time since its last probe. */
function ownerIsRemovedWithoutNotice(): void {
  for (let waitMs = 0; waitMs < 240; waitMs += 40) removeOwner(waitMs);
}

function removeOwner(afterMs: number): void {
  const world = settled();
  world.put('A', 'call');
  world.run(500 + afterMs);
  const others = ['B', 'C'].map((pod) => ({ pod, role: 'proxy' as const, node: '', zone: '' }));
  for (const pod of ['B', 'C']) world.network.cut(pod, 'A');
  for (const pod of ['B', 'C'])
    world.node(pod).call((mesh, nowMs) => {
      mesh.setPeers(others, nowMs);
      mesh.adoptRoster({ number: 2, members: others }, nowMs);
    });
  world.run(3000);
}

describe('The simulation detects', () => {
  it('a voter that considers a deaf owner dead while it might still renew its lease', () => {
    expect(violationIn(deafOwnerRecoversLate)).toBe(NO_VIOLATION);
    define(Evidence.prototype, 'withholds', (former) => ({ ...former, value: () => false }));
    expect(violationIn(deafOwnerRecoversLate)).toMatch(/may act/);
  });

  it('a voter that considers an owner dead as soon as it is removed', () => {
    expect(violationIn(ownerIsRemovedWithoutNotice)).toBe(NO_VIOLATION);
    define(MeshCore.prototype, 'removedAtAwakeMs', (former) => ({ ...former, value: () => 0 }));
    expect(violationIn(ownerIsRemovedWithoutNotice)).toMatch(/may act/);
  });

  nightlyTest('a pod that goes on after it has heard of a reset of the roster', () => {
    const resets = (): void => {
      for (let seed = 1; seed <= 30; seed++) runResetChaos(seed);
    };
    expect(violationIn(resets)).toBe(NO_VIOLATION);
    define(Roster.prototype, 'isFenced', (former) => ({ ...former, get: () => false }));
    expect(violationIn(resets)).toMatch(/was given up and acts/);
  });

  it('a voter that grants the same epoch twice', () => {
    around(
      Voter.prototype,
      'judge',
      (_, judge: (...args: Parameters<Voter['judge']>) => VoteAnswer, ...args) => {
        const answer = judge(...args);
        return answer === 'granted' ? 'yes' : answer;
      },
    );
    expect(violationIn(randomFaults)).toMatch(/two owners|may act/);
  });

  it('a voter that loses its grants when it restarts', () => {
    const ownGrants = new WeakMap<VoterMemory, Set<string>>();
    around(
      VoterMemory.prototype,
      'grant',
      (self, grant: (state: ShardState, owner: Owner) => void, state, owner) => {
        const shards = ownGrants.get(self) ?? new Set<string>();
        ownGrants.set(self, shards.add(state.shard));
        grant(state, owner);
      },
    );
    around(VoterMemory.prototype, 'granted', (self, granted: (shard: string) => Owner | undefined, shard) =>
      ownGrants.get(self)?.has(shard) === true ? granted(shard) : undefined,
    );
    expect(violationIn(randomFaults)).toMatch(/two owners|may act/);
  });

  it('a vote that is sent before it is on disk', () => {
    expect(violationIn(voterCrashesAfterGrant)).toBe(NO_VIOLATION);
    around(VoterMemory.prototype, 'whenSaved', (_, __: (run: () => void) => void, run) => {
      run();
    });
    expect(violationIn(voterCrashesAfterGrant)).toMatch(/two owners/);
  });

  it('a restarted process that votes at once and counts silence from before its start', () => {
    expect(violationIn(voterRestartsBetweenOwnerAndClaimant)).toBe(NO_VIOLATION);
    define(MeshCore.prototype, 'settled', (former) => ({ ...former, get: () => true }));
    around(MeshCore.prototype, 'addPeer', (self, addPeer: (pod: string, role: Role) => void, pod, role) => {
      addPeer(pod, role);
      const peer = self.peers.get(pod);
      if (peer !== undefined) peer.heardAtAwakeMs = -10_000;
    });
    expect(violationIn(voterRestartsBetweenOwnerAndClaimant)).toMatch(/may act/);
  });

  it('a lease that never ends', () => {
    around(Lease.prototype, 'until', (_, until: (...args: Parameters<Lease['until']>) => number, ...args) =>
      until(...args) > -Infinity ? Infinity : -Infinity,
    );
    expect(violationIn(randomFaults)).toMatch(/may act/);
  });

  it('a voter that renews every lease', () => {
    expect(violationIn(ownersAreCutOffInTurn)).toBe(NO_VIOLATION);
    type Args = Parameters<Ownership['answerLease']>;
    around(Ownership.prototype, 'answerLease', (_, answerLease: (...args: Args) => LeaseAnswer, ...args) => ({
      ...answerLease(...args),
      renewed: true,
      granted: 0,
      owner: undefined,
    }));
    expect(violationIn(ownersAreCutOffInTurn)).toMatch(/may act/);
  });

  it('a new owner that does not fetch copies before it acts', () => {
    around(
      Ownership.prototype,
      'becomeOwner',
      (_, becomeOwner: (state: ShardState, attempt: Attempt) => void, state, attempt) => {
        becomeOwner(state, attempt);
        state.tenure?.gather.clear();
      },
    );
    expect(violationIn(randomFaults)).toMatch(/over without|is lost/);
  });

  it('a store that forgets the ends of records', () => {
    define(EndedKeys.prototype, 'has', (former) => ({ ...former, value: () => false }));
    expect(violationIn(randomFaults)).toMatch(/came back|differs|holds/);
  });

  it('a standby that acknowledges records that it did not store', () => {
    around(
      CopyStore.prototype,
      'merge',
      (_, merge: (item: RecordItem, nowMs: number) => MergeResult, item, nowMs) =>
        item.key.endsWith('7') ? 'newer' : merge(item, nowMs),
    );
    expect(violationIn(randomFaults)).toMatch(/over without|lost|differs/);
  });
});
