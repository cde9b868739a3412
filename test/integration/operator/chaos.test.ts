import { describe, expect, test } from '@jest/globals';
import { PODS } from '../../../src/kube/kinds.ts';
import { FaultyApi } from '../../sim/faulty-api.ts';
import { nightlyTest } from '../../nightly.ts';
import { CrashingApi } from './crashing-api.ts';
import { World } from './world.ts';

const LIMIT_MS = 300_000;
/** Number of operators that are killed. */
const MOST_DEATHS = 5;

/** Returns the same numbers in [0, 1) for the same seed (mulberry32). */
function seeded(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** Consecutive changes of the spec. */
async function changeSpec(world: World): Promise<void> {
  await world.untilSettled(3);
  await world.setSpec('replicas', 4);
  await world.untilSettled(4);
  await world.annotate(PODS, 'edge-0', 'sip.rehome.dev/cordon', 'maintenance');
  await world.until(async () => (await world.owners())['edge-0'] === undefined, 'edge-0 owns nothing');
  await world.setSpec('image', 'rehome:0.2.0');
  await world.until(async () => {
    const pods = await world.pods();
    return pods.every(({ spec }) => spec.containers[0]?.image === 'rehome:0.2.0') && (await world.settled(4));
  }, 'all pods are new');
  await world.setSpec('replicas', 3);
  await world.untilSettled(3);
}

describe('an operator', () => {
  test.each([1])(
    'continues the work of one that was killed at any write (seed %i)',
    async (seed) => {
      const random = seeded(seed);
      const world = new World();
      const next = (): CrashingApi =>
        new CrashingApi(world.api, 1 + Math.floor(random() * 40), random() < 0.5);
      let crashing = next();
      let deaths = 0;
      await world.start({ shards: 6 }, undefined, crashing.api);
      const over = new AbortController();
      const reaper = (async (): Promise<void> => {
        while (!over.signal.aborted) {
          await new Promise((resolve) => setTimeout(resolve, 20));
          if (!crashing.isDead) continue;
          deaths++;
          await world.operator?.stop();
          crashing = next();
          await world.startOperator(deaths < MOST_DEATHS ? crashing.api : world.api);
        }
      })();
      await changeSpec(world).finally(() => {
        over.abort();
      });
      await reaper;
      expect(deaths).toBeGreaterThanOrEqual(2);
      // Only operators died, so no shard may have been taken from a living pod, and none may be lost.
      expect(world.fleet.mesh.history.filter(({ claim }) => claim === 'dead')).toEqual([]);
      expect(Object.keys(await world.owners())).toHaveLength(3);
      const { status } = await world.cluster();
      expect(status?.roster?.members).toHaveLength(3);
    },
    LIMIT_MS,
  );

  nightlyTest.each([2])(
    'reaches the desired state despite conflicts, lost responses, stale reads and closed watches (seed %i)',
    async (seed) => {
      const world = new World();
      const faults = {
        conflict: 0.05,
        serverError: 0.03,
        lostRequest: 0.03,
        lostResponse: 0.05,
        staleRead: 0.05,
        cutWatch: 0.02,
      };
      await world.start({ shards: 6 }, undefined, new FaultyApi(world.api, { random: seeded(seed), faults }));
      await changeSpec(world);
      expect(world.fleet.mesh.history.filter(({ claim }) => claim === 'dead')).toEqual([]);
    },
    LIMIT_MS,
  );
});
