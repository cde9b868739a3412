import { DEFAULT_PROGRESS_DEADLINE_MS } from '../../schema/resources/sip-cluster-schema.ts';
import { troubleOf, type PodView } from './pod-view.ts';
import type { World } from './world.ts';

const START_MS = 58_000;

/** How long a pod usually takes at most to become ready, in ms. Its vote may need two new rosters, and each waits for `suspectAfter` (protocol §7). */
export function startLimitMs({ spec }: World): number {
  return START_MS + 2 * spec.failover.suspectAfterMs;
}

/**
 * Whether an unready pod may only be slow, as with a large image or a busy node: it has a node, its kubelet reports no failure, and it
 * has had that node for less than the progress deadline.
 */
export function mayBeSlow(pod: PodView, { clock, spec }: World): boolean {
  if (pod.node === '' || troubleOf(pod) !== undefined) return false;
  return !clock.hasReached(
    pod.startedAtMs + (spec.rollout.progressDeadlineMs ?? DEFAULT_PROGRESS_DEADLINE_MS),
  );
}
