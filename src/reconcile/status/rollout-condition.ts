import { waitText } from '../../policy/leaving/may-leave.ts';
import { addressWait } from '../network/address-changes.ts';
import { isReturning } from '../nodes/node-rule.ts';
import { presentPods } from '../views/evidence.ts';
import { isRejectedForGood, rejectionText } from './pod-rejections.ts';
import { isUnschedulable, troubleOf, type PodView } from '../views/pod-view.ts';
import { faultyPods, isHalted, oldPods, watchedPods } from '../pods/rollout-trial.ts';
import type { PlacementView } from '../shards/assignment.ts';
import { isInMinority } from '../sites/site-reports.ts';
import { progressDeadlineAtMs } from './rollout-progress.ts';
import { conditionIn, met, unmet, type Finding } from './status.ts';
import { whyUnsettled } from '../views/settled.ts';
import { rejection, type World } from '../views/world.ts';

/** Whether all pods have the current template, and what delays the rollout. */
export function rolloutFinding(world: PlacementView): Finding {
  const finding = templateFinding(world);
  const rejected = rejection(world.observed.cluster);
  // The pods may all have the spec in force, but whoever waits for this condition means the current one.
  return finding.status === 'True' && rejected !== '' ? unmet('SpecInvalid', rejected) : finding;
}

function templateFinding(world: PlacementView): Finding {
  const old = oldPods(world);
  if (old.length === 0 && !isHalted(world)) return finishedFinding(world);
  const faults = haltsOf(world);
  const message = [
    `${old.length} of ${presentPods(world).length} pods have an older template`,
    ...(faults.length > 0 ? faults : delays(world)),
  ].join('; ');
  if (isRejectedForGood(world) && faults.length === 0) return unmet('PodsRejected', message);
  if (world.clock.hasReached(progressDeadlineAtMs(world))) return unmet('RolloutStuck', message);
  const hasGivenUp = world.inPlace?.state === 'blocked' && world.inPlace.hasGivenUp === true;
  return unmet(faults.length > 0 || hasGivenUp ? 'RolloutHalted' : 'RollingOut', message);
}

function haltsOf(world: World): string[] {
  if (world.uncorrected !== undefined)
    return [`the rollout is halted until ${world.uncorrected} is corrected`];
  return faultyPods(world).map(
    ({ pod, problem }) => `the rollout is halted, because ${pod.name} has a new problem: ${problem.what}`,
  );
}

/**
 * The condition UpToDate when no old pod is left. A rollout lasts until all new pods have started: without a spare
 * node, the last one starts only after the last old pod is gone. With remembered nodes, it also lasts until the borrowed
 * node is given back. A pod that goes missing later begins no rollout.
 */
function finishedFinding(world: PlacementView): Finding {
  const { observed, spec } = world;
  const former = conditionIn(observed.cluster.status?.conditions, 'UpToDate');
  const wasRolling = former?.status === 'False' && former.reason !== 'SpecInvalid';
  if (wasRolling && isReturning(world))
    return unmet('RollingOut', ['pods are returning to the remembered nodes', ...delays(world)].join('; '));
  const started = presentPods(world).filter(({ ready, report }) => ready || report !== undefined).length;
  if (!wasRolling || started >= spec.replicas) return met('all pods have the current template');
  const counted = `${started} of ${spec.replicas} pods have started with the current template`;
  return unmet('RollingOut', [counted, ...delays(world)].join('; '));
}

function delays(world: PlacementView): string[] {
  return [
    isInMinority(world) ? 'the rollout waits for a quorum' : world.inPlace?.reason,
    ...[...world.waits].map(([name, wait]) =>
      wait.departure === 'surplus' && wait.reason === 'OnlyPath' ? waitText(name, wait) : undefined,
    ),
    ...startingPods(world).map(
      (pod) => `${pod.name}: ${troubleOf(pod) ?? addressWait(pod, world) ?? 'it is not ready yet'}`,
    ),
    ...watchedPods(world).map(({ name }) => `${name} is watched for new problems`),
    whyUnsettled(world),
    rejectionText(world),
  ].filter((part) => part !== undefined);
}

/**
 * RolloutStuck for the list of problems, if a new pod is rejected or fails on its node, as with a missing image. People
 * should see that at once. The condition, which tools read, waits for the deadline, since a registry may come back.
 */
export function failingRollout(world: PlacementView): Finding | undefined {
  if (world.outdated.size === 0 || isRejectedForGood(world)) return undefined;
  const troubles = startingPods(world).flatMap((pod) => {
    const trouble = troubleOf(pod);
    return trouble === undefined || isUnschedulable(pod) ? [] : `${pod.name}: ${trouble}`;
  });
  const { inPlace } = world;
  const misfit = inPlace?.state === 'blocked' ? inPlace.reason : undefined;
  const causes = [...troubles, misfit, rejectionText(world)].filter((cause) => cause !== undefined);
  return causes.length === 0 ? undefined : unmet('RolloutStuck', causes.join('; '));
}

function startingPods({ pods, outdated }: World): PodView[] {
  return pods.filter((pod) => !pod.dead && !pod.terminating && !pod.ready && !outdated.has(pod));
}
