import { describe, expect, test } from '@jest/globals';
import { SavingWorld } from './saved-copies.ts';
import { expectSettled, FIVE, standbys, THREE } from './settled-world.ts';
import type { WorldOptions } from './world.ts';

const SECOND_MS = 1000;
const MINUTE_MS = 60_000;
const TWO: WorldOptions = { pods: ['A', 'B'], witnesses: ['W'] };
const SEVEN = [...FIVE, 'F', 'G'];

/** A cluster with the records "gone" and "kept", both on disk. */
function withRecords(options: WorldOptions = { pods: THREE }, seed = 1): SavingWorld {
  const world = SavingWorld.settled(options, seed);
  world.put('A', 'kept');
  world.put('A', 'gone');
  world.run(SECOND_MS);
  return world;
}

/** While a pod is down for that long, "gone" ends and "new" begins. */
function missChanges(world: SavingWorld, pod: string, downMs: number): void {
  world.crash([pod]);
  world.run(5 * SECOND_MS);
  const owner = world.actor() ?? '';
  world.end(owner, 'gone');
  world.run(downMs);
  world.put(owner, 'new');
  world.run(SECOND_MS);
}

/** Starts the pods in this order, and returns the keys of all records that any program gets. They must all be live. */
function restart(world: SavingWorld, order: string[], gapMs: number): string[] {
  const sinceMs = world.nowMs;
  for (const pod of order) {
    world.start(pod);
    world.run(gapMs);
  }
  expectSettled(world, 30_000);
  expect(world.live()).toEqual(world.given(sinceMs));
  return world.given(sinceMs);
}

describe('Trace 31: all pods die and start again with their disks', () => {
  const clusters: [string, WorldOptions][] = [
    ['one pod', { pods: ['A'] }],
    ['two pods and a witness', TWO],
    ['three pods', { pods: THREE }],
    ['five pods', { pods: FIVE }],
    ['seven pods with one copy', { pods: SEVEN, replicationFactor: 1 }],
  ];

  describe.each(clusters)('%s', (_name, options) => {
    test.each([0, 700, 8000])('keep the live records, in any order and %i ms apart', (gapMs) => {
      for (let seed = 1; seed <= 3; seed++) {
        const world = withRecords(options, seed);
        world.end('A', 'gone');
        world.put('A', 'kept');
        world.run(SECOND_MS);
        world.crash();
        const order = [...world.nodes.keys()].sort(() => world.random() - 0.5);
        expect(restart(world, order, gapMs)).toEqual(['kept']);
        expect(
          world
            .node(world.actor() ?? '')
            .records.get('T')
            ?.get('kept')?.version,
        ).toBe(2);
      }
    });
  });

  test('the new owner is in a higher epoch, doubts the records, and does not count as in sync', () => {
    const world = withRecords();
    world.crash();
    expect(restart(world, THREE, 0)).toEqual(['gone', 'kept']);
    expect(world.effects('A', 'takenOver')).toMatchObject([
      { epoch: 1, restored: false },
      { epoch: 2, restored: true, inSync: false, records: [{ isStale: true }, { isStale: true }] },
    ]);
  });

  test('an owner does not report restored records if the call files are lost', () => {
    const world = withRecords();
    world.crash();
    world.files.clear();
    expect(restart(world, THREE, 0)).toEqual([]);
    expect(world.effects('A', 'takenOver').at(-1)).toMatchObject({ restored: false });
  });

  test('a call file counts only together with its voter file', () => {
    const world = withRecords({ pods: ['A'] });
    world.crash();
    world.node('A').disk = undefined;
    world.start('A');
    expect(world.node('A').mesh?.journal.count()).toEqual({ records: 0, ends: 0 });
  });

  test.each([0, 1500, 2100, 2600, 5000])(
    'a second crash %i ms after the restart loses nothing',
    (afterMs) => {
      const world = withRecords();
      missChanges(world, 'C', 0);
      world.crash();
      world.start(...THREE);
      world.run(afterMs);
      world.crash();
      expect(restart(world, ['C', 'B', 'A'], 6000)).toEqual(['kept', 'new']);
    },
  );

  test('ends do not age while no pod runs', () => {
    const world = withRecords();
    missChanges(world, 'A', MINUTE_MS);
    world.crash();
    world.run(600 * MINUTE_MS);
    expect(restart(world, THREE, 6000)).toEqual(['kept', 'new']);
  });

  test('the only pods with a copy may start minutes after the others', () => {
    const world = withRecords({ pods: FIVE, replicationFactor: 1 });
    const holders = ['A', ...standbys(world)];
    world.crash();
    world.start(...FIVE.filter((pod) => !holders.includes(pod)));
    world.run(3 * MINUTE_MS);
    expect(restart(world, holders, 0)).toEqual(['gone', 'kept']);
  });
});

describe.each([1, 12])(
  'Trace 31: a pod was down for %i minutes, and its file has a call that has ended',
  (minutes) => {
    test('it does no harm to a living cluster', () => {
      const world = withRecords();
      missChanges(world, 'A', minutes * MINUTE_MS);
      const sinceMs = world.nowMs;
      world.start('A');
      expectSettled(world);
      expect({ live: world.live(), given: world.given(sinceMs) }).toEqual({
        live: ['kept', 'new'],
        given: [],
      });
    });

    test.each(['A', 'C'])(
      'the call stays ended if %s is that pod, and starts first after a crash of the others',
      (pod) => {
        const world = withRecords();
        missChanges(world, pod, minutes * MINUTE_MS);
        world.crash();
        expect(restart(world, [pod, ...THREE.filter((other) => other !== pod)], 6000)).toEqual([
          'kept',
          'new',
        ]);
      },
    );

    test('with a witness, it waits for the other pod', () => {
      const world = withRecords(TWO);
      missChanges(world, 'A', minutes * MINUTE_MS);
      world.crash();
      expect(restart(world, ['W', 'A', 'B'], 12_000)).toEqual(['kept', 'new']);
    });
  },
);

test('Trace 31: a pod with a witness goes on alone if the other pod does not start within 15 s', () => {
  const world = withRecords(TWO);
  world.crash();
  world.start('W', 'B');
  expect(world.actsWithin(30_000, 'B')).toBeGreaterThan(15_000);
  expect(world.live()).toEqual(['gone', 'kept']);
});

test('Trace 31: a pod that got its copy later knows, too, that an old file is outdated', () => {
  const world = withRecords();
  missChanges(world, 'A', 12 * MINUTE_MS);
  const standby = world.actor() === 'B' ? 'C' : 'B';
  world.crash([standby]);
  world.files.delete(standby);
  world.start(standby);
  world.run(10_000);
  world.crash();
  expect(restart(world, ['A', standby], 0)).toEqual(['kept', 'new']);
});

test.each([true, false])('a takeover says whether the former owner has restarted (%s)', (restarted) => {
  const world = withRecords();
  world.node('A').crash(false);
  if (restarted) world.node('A').start();
  world.run(10 * SECOND_MS);
  expect(world.effects(world.actor() ?? '', 'takenOver').at(-1)).toMatchObject({ reason: 'dead', restarted });
});
