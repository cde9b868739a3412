import type { World } from './world.ts';

const START_MS = 58_000;

/** How long a pod may take to become ready, in ms. Its vote may need two new rosters, and each waits for `suspectAfter` (protocol §7). */
export function startLimitMs({ spec }: World): number {
  return START_MS + 2 * spec.failover.suspectAfterMs;
}
