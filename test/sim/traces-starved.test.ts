import { expect, test } from '@jest/globals';
import { IS_NIGHTLY } from '../nightly.ts';
import { EventLoop } from './calls/event-loop.ts';
import { playManyPods } from './many-pods.ts';
import type { Program } from './node.ts';
import { streamOf } from './random.ts';
import { World } from './world.ts';

/** Nine pods run only for moments. Returns whom they suspect within 20 s, and then within 3 s after the death of A. */
function playStarved(seed: number): { living: string[]; dead: string[] } {
  const pods = Array.from('ABCDEFGHI');
  const random = streamOf(seed, 'pauses');
  const loops: EventLoop[] = [];
  const newProgram = (): Program => {
    loops.push(new EventLoop(world.network, random));
    return { loop: loops.at(-1), random, read: () => undefined, effect: () => undefined };
  };
  const world = new World(1, { pods, shards: pods, newProgram });
  const starve = (loop: EventLoop): void => {
    const forMs = 150 + 350 * random();
    loop.stop(forMs);
    world.network.after(forMs + 20, () => starve(loop));
  };
  const suspected = (): string[] =>
    world.log.flatMap(({ effect }) => (effect.kind === 'member' && !effect.alive ? [effect.pod] : []));
  world.startAll();
  world.run(5_000);
  world.log.length = 0;
  for (const loop of loops) starve(loop);
  world.run(20_000);
  const living = suspected();
  world.log.length = 0;
  world.node('A').crash(true);
  world.run(3_000);
  return { living, dead: suspected() };
}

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
