import { expect, test } from '@jest/globals';
import { IS_NIGHTLY } from '../../nightly.ts';
import { runSlowRollout } from './slow-rollouts.ts';

/** Eighteen seeds cover each incident with each kind of rollout. Seed 2 has an eviction. */
const SEEDS = IS_NIGHTLY ? Array.from({ length: 18 }, (_, seed) => seed) : [2];

test.each(SEEDS)(
  'a rollout with starts of up to three minutes ends, and deletes no pod that it has just created (seed %i)',
  (seed) => {
    expect(() => runSlowRollout(seed)).not.toThrow();
  },
  240_000,
);
