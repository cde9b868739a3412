import { expect } from '@jest/globals';
import type { SimNode } from './node.ts';
import { World, type WorldOptions } from './world.ts';

export const THREE: string[] = ['A', 'B', 'C'];
export const FIVE: string[] = ['A', 'B', 'C', 'D', 'E'];

/** Starts a cluster in which A owns shard T and every standby is in sync. */
export function settled(options: Partial<WorldOptions> = {}, seed = 1): World {
  const world = new World(seed, { pods: THREE, preferred: new Map([['T', 'A']]), ...options });
  world.startAll();
  const { suspectAfterMs = 1000 } = options;
  expect(world.actsWithin(suspectAfterMs + 9000, 'A')).toBeLessThan(suspectAfterMs + 7000);
  world.run(1500);
  return world;
}

/** The owner's standbys in order. */
export function standbys(world: World, owner = 'A'): string[] {
  const node = world.node(owner);
  return node.mesh?.report(node.clockMs).shards[0]?.standbys ?? [];
}

/** Cuts the connection between two pods in both directions. */
export function cutBoth(world: World, a: string, b: string): void {
  world.network.cut(a, b);
  world.network.cut(b, a);
}

/** Keys of the protected records that the owner of T lacks. */
export function lost(world: World, owner: string): string[] {
  const alive = (pod: string, process: number): boolean => world.node(pod).process === process;
  return world.ledger.missing('T', world.node(owner), alive).map((record) => record.key);
}

/** The highest epoch of T that a node has granted. */
export function granted(node: SimNode): number {
  return node.mesh?.report(node.clockMs).granted.get('T') ?? 0;
}

/** Lets the cluster settle; fails if that takes too long. */
export function expectSettled(world: World, withinMs = 10_000): void {
  for (let ms = 0; ms < withinMs && world.unsettled().length > 0; ms += 100) world.run(100);
  expect(world.unsettled()).toEqual([]);
}
