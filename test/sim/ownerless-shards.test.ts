import { describe, expect, test } from '@jest/globals';
import { meshProblems } from '../../src/proxy/admin/problems/mesh-problems.ts';
import { PROBLEM_KINDS } from '../../src/schema/reports/problem-kinds.ts';
import { proxyConfig } from '../unit/proxy/fakes.ts';
import { settled } from './settled-world.ts';
import type { World } from './world.ts';

const UNPLANNED = { isPlanned: () => false, callsTakenFrom: () => ({}) };
const STEP_MS = 250;
const IN_SITES = {
  pods: ['A', 'B', 'C', 'D'],
  witnesses: ['W'],
  sites: { A: 'fra', B: 'fra', C: 'ams', D: 'ams', W: 'par' },
};

/** Those of these pods that find shards out of service for long enough to list the problem. */
function listedBy(world: World, pods: string[], forMs = 30_000): string[] {
  const config = proxyConfig();
  const foundForMs = new Map<string, number>();
  const listing = new Set<string>();
  for (let ms = 0; ms < forMs; ms += STEP_MS) {
    world.run(STEP_MS);
    for (const pod of pods) {
      const { clockMs, mesh } = world.node(pod);
      const kinds = meshProblems(mesh.report(clockMs), config, UNPLANNED).map(({ kind }) => kind);
      foundForMs.set(pod, kinds.includes('ShardsOutOfService') ? (foundForMs.get(pod) ?? 0) + STEP_MS : 0);
      if (foundForMs.get(pod) > PROBLEM_KINDS.ShardsOutOfService.afterMs) listing.add(pod);
    }
  }
  return [...listing].sort();
}

describe('a shard whose owner has died is out of service', () => {
  test.each([false, true])(
    'while the disk of a voter that the election needs fails (silent death: %s)',
    (isSilent) => {
      const world = settled();
      world.node('B').isDiskFailing = true;
      world.node('A').crash(isSilent);
      expect(listedBy(world, ['B', 'C'])).toEqual(['B', 'C']);
      expect(world.actor()).toBeUndefined();
    },
  );
});

describe('no shard is out of service', () => {
  test.each([1_000, 10_000])('in a failover with suspectAfter %d ms', (suspectAfterMs) => {
    const world = settled({ suspectAfterMs });
    world.node('A').crash(true);
    expect(listedBy(world, ['B', 'C'])).toEqual([]);
    expect(world.actor()).toBeDefined();
  });

  test('while a claim waits for failover.delay', () => {
    const world = settled();
    for (const pod of ['B', 'C'])
      world
        .node(pod)
        .call((mesh, nowMs) => mesh.tune({ failoverDelayMs: 20_000, protectTimeoutMs: 50 }, nowMs));
    world.node('A').crash();
    expect(listedBy(world, ['B', 'C'])).toEqual([]);
    expect(world.actor()).toBeDefined();
  });

  test('if only one pod misses the owner', () => {
    const world = settled();
    world.network.cut('A', 'B');
    world.network.cut('B', 'A');
    expect(listedBy(world, ['A', 'B', 'C'])).toEqual([]);
    expect(world.actor()).toBe('A');
  });

  test('in the failover of a site', () => {
    const world = settled({ ...IN_SITES, takeoverAfterMs: 15_000 });
    for (const pod of ['A', 'B']) world.node(pod).crash(true);
    expect(listedBy(world, ['C', 'D', 'W'])).toEqual([]);
    expect(world.actor()).toBeDefined();
  });

  test('while two sites are partitioned, and the third hears both', () => {
    const world = settled(IN_SITES);
    world.network.cutSites('fra', 'ams');
    expect(listedBy(world, ['A', 'B', 'C', 'D', 'W'])).toEqual([]);
    expect(world.actor()).toBe('A');
  });
});
