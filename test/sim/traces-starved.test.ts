import { expect, test } from '@jest/globals';
import { IS_NIGHTLY } from '../nightly.ts';
import { EventLoop } from './calls/event-loop.ts';
import { playManyPods } from './many-pods.ts';
import type { Program } from './node.ts';
import { streamOf } from './random.ts';
import { World } from './world.ts';

/** Pods that have run for 5 s, their event loops, and whom they have suspected since the log was last emptied. */
function startPods(pods: string[], random: () => number) {
  const loops: EventLoop[] = [];
  const newProgram = (): Program => {
    loops.push(new EventLoop(world.network, random));
    return { loop: loops.at(-1), random, read: () => undefined, effect: () => undefined };
  };
  const world = new World(1, { pods, shards: pods, newProgram });
  const suspected = (): string[] =>
    world.log.flatMap(({ effect }) => (effect.kind === 'member' && !effect.alive ? [effect.pod] : []));
  world.startAll();
  world.run(5_000);
  world.log.length = 0;
  return { loops, suspected, world };
}

/** Nine pods run only for moments. Returns whom they suspect within 20 s, and then within 3 s after the death of A. */
function playStarved(seed: number): { living: string[]; dead: string[] } {
  const random = streamOf(seed, 'pauses');
  const { loops, suspected, world } = startPods(Array.from('ABCDEFGHI'), random);
  const starve = (loop: EventLoop): void => {
    const forMs = 150 + 350 * random();
    loop.stop(forMs);
    world.network.after(forMs + 20, () => starve(loop));
  };
  for (const loop of loops) starve(loop);
  world.run(20_000);
  const living = suspected();
  world.log.length = 0;
  world.node('A').crash(true);
  world.run(3_000);
  return { living, dead: suspected() };
}

test('Trace 126: pods at their CPU limit do not suspect one that collects garbage for over a second', () => {
  const random = streamOf(1, 'pauses');
  const { loops, suspected, world } = startPods(['A', 'B', 'C'], random);
  // A limit of a quarter of a core stops a busy process for most of each period.
  const throttle = (loop: EventLoop): void => {
    loop.stop(75 + 15 * random());
    world.network.after(100, () => throttle(loop));
  };
  for (const loop of loops) throttle(loop);
  for (let count = 0; count < 30; count++) {
    world.run(4_000 + 1_000 * random());
    loops[count % 3].stop(1_200);
  }
  world.run(2_000);
  expect(suspected()).toEqual([]);
});

test('Trace 123: starved pods rarely suspect a living pod, and all notice a dead one', () => {
  const runs = [1, 2, 3, 4].map(playStarved);
  // Pods that count all silence do so about 60 times.
  expect(runs.flatMap(({ living }) => living).length).toBeLessThan(15);
  for (const { dead } of runs) expect(dead).toEqual(Array(8).fill('A'));
});

test('many pods that pay for each input start, and outlive a kill and a lost zone', () => {
  const { falseDeaths, killMs, startMs, zoneMs } = playManyPods(IS_NIGHTLY ? 49 : 9, 0.6);
  expect(falseDeaths).toBe(0);
  expect(startMs).toBeLessThan(5_000);
  expect(killMs).toBeLessThan(500);
  expect(zoneMs).toBeLessThan(3_000);
});
