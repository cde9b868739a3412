import { defined } from '../../common/defined.ts';
import { DEFAULT_PROGRESS_DEADLINE_MS } from '../../schema/resources/sip-cluster-schema.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { RolloutStatus } from '../../schema/status/cluster-status-schema.ts';
import { differingFields } from '../pods/last-good.ts';
import { graceSeconds } from '../pods/pod-template.ts';
import { isHalted, knownProblems, oldPods, unprovenPods } from '../pods/rollout-trial.ts';
import { presentPods } from '../views/evidence.ts';
import { timeOf } from '../views/pod-view.ts';
import type { World } from '../views/world.ts';

/** `status.rollout`; undefined if there is no rollout. A pod that becomes ready for a second time is no progress. */
export function rolloutStatus(world: World): RolloutStatus | undefined {
  const halted = isHalted(world) || undefined;
  if (oldPods(world).length === 0 && !halted) return undefined;
  const lastGoodFields = world.lastGood && differingFields(world.lastGood, world);
  const now = defined<RolloutStatus>({
    ...stepsLeft(world),
    knownProblems: knownProblems(world),
    halted,
    lastGoodFields,
  });
  return withProgress(now, world);
}

function withProgress(now: RolloutStatus, world: World): RolloutStatus {
  const { metadata, status } = world.observed.cluster;
  if (metadata.annotations?.[ANNOTATIONS.paused.key] !== undefined) return now;
  const before = status?.observedGeneration === metadata.generation ? status?.rollout : undefined;
  const progressedAt = new Date(world.nowMs).toISOString();
  if (before?.progressedAt === undefined) return { ...now, progressedAt };
  const oldPodSteps = Math.min(before.oldPodSteps, now.oldPodSteps);
  const newPodSteps = Math.min(before.newPodSteps, now.newPodSteps);
  const isSame = oldPodSteps === before.oldPodSteps && newPodSteps === before.newPodSteps;
  return { ...now, oldPodSteps, newPodSteps, progressedAt: isSame ? before.progressedAt : progressedAt };
}

/** When the rollout counts as stuck, unless it makes progress. The waits that the spec itself asks for are added. */
export function progressDeadlineAtMs(world: World): number {
  const { progressedAt } = rolloutStatus(world) ?? {};
  if (progressedAt === undefined) return Infinity;
  const { spec } = world;
  const isStopping = oldPods(world).some(({ terminating }) => terminating);
  const waitMs = isStopping ? graceSeconds(spec) * 1000 : (spec.dns?.lagMs ?? 0);
  return timeOf(progressedAt) + (spec.rollout.progressDeadlineMs ?? DEFAULT_PROGRESS_DEADLINE_MS) + waitMs;
}

/**
 * How many steps the rollout has left. Old and new pods are counted separately, so that a new pod that is briefly
 * unready cannot hide the progress of an old pod that ends.
 */
function stepsLeft(world: World): Pick<RolloutStatus, 'newPodSteps' | 'oldPodSteps'> {
  const old = oldPods(world);
  const unproven = unprovenPods(world);
  const ready = presentPods(world).filter((pod) => pod.ready && !old.includes(pod));
  const proven = ready.filter((pod) => !unproven.includes(pod));
  return {
    oldPodSteps: old.length + old.filter(({ terminating }) => !terminating).length,
    newPodSteps: Math.max(0, 2 * world.spec.replicas - ready.length - proven.length),
  };
}
