import { expect, test } from '@jest/globals';
import { IS_NIGHTLY } from '../nightly.ts';
import { SavingWorld } from './saved-copies.ts';
import { expectSettled, FIVE, THREE } from './settled-world.ts';

const SEEDS = Array.from({ length: IS_NIGHTLY ? 30 : 2 }, (_, index) => index + 1);
const STEPS = 40;
/** Long enough for a change to reach the disks. */
const SAVED_MS = 1000;
/** The last one is longer than ends are remembered. */
const PAUSES_MS = [0, 0, 0, 0, 300, 300, 2500, 2500, 2500, 6000, 6000, 6000, 6000, 60_000, 720_000];

/** Changes records, and kills and starts pods at random. Returns the records that must be live, and those that came back. */
function play(world: SavingWorld): { live: string[]; revived: string[] } {
  const pick = <T>(items: readonly T[]): T | undefined => items[Math.floor(world.random() * items.length)];
  const pods = [...world.nodes.keys()];
  const live = new Set<string>();
  const revived = new Set<string>();
  /** An owner outlives all others by its lease. What it ends then is on its disk alone, so nobody knows of it while it is down. */
  const endedAlone = new Map<string, string>();
  const isRunning = (pod: string): boolean => world.node(pod).running;
  for (let step = 0; step < STEPS; step++) {
    const owner = world.actor();
    if (owner !== undefined) {
      const keys = world.live() ?? [];
      const isRevived = (key: string): boolean => !live.has(key) && isRunning(endedAlone.get(key) ?? owner);
      for (const key of keys.filter(isRevived)) revived.add(key);
      const ended = pick([...keys, '', '']) ?? '';
      if (live.delete(ended)) world.end(owner, ended);
      if (pods.filter(isRunning).length === 1) endedAlone.set(ended, owner);
      live.add(`call-${String(step)}`);
      world.put(owner, `call-${String(step)}`);
      world.run(SAVED_MS);
    }
    const pod = pick(pods) ?? '';
    const chance = world.random();
    if (chance < 0.1) world.crash();
    else if (chance < 0.35) world.crash([pod]);
    else world.start(...pods.filter((each) => !world.node(each).running && world.random() < 0.5));
    world.run(pick(PAUSES_MS) ?? 0);
  }
  world.start(...pods.filter((pod) => !world.node(pod).running));
  return { live: [...live].sort(), revived: [...revived] };
}

test.each(SEEDS)('random restarts with disks lose no record and revive none, seed %i', (seed) => {
  const world = SavingWorld.settled({ pods: seed % 3 === 0 ? FIVE : THREE }, seed);
  const { live, revived } = play(world);
  expectSettled(world, 30_000);
  expect({ live: world.live(), revived }).toEqual({ live, revived: [] });
});
