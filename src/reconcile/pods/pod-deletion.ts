import type { RosterMember } from '../../schema/resources/sip-cluster.ts';
import { isForced } from '../views/brake.ts';
import { isLost } from '../views/evidence.ts';
import { countedPods, countsAsReplica, type MoveReason } from './departures.ts';
import { isStandIn } from './outdated-pods.ts';
import { isOverQuota } from './quota.ts';
import { standInSpec } from './rollout-trial.ts';
import { requestedSinceMs, type Decisions, type Move } from '../shards/moves.ts';
import { hasFailedOnStart } from './pod-creation.ts';
import { isUnschedulable, type PodView } from '../views/pod-view.ts';
import { isInMinority } from '../sites/site-reports.ts';
import { eventStep, type Step } from '../step.ts';
import { hasStuckStream, hasUncopiedCalls } from '../views/settled.ts';
import { dialogsOn, shardsOn, type World } from '../views/world.ts';

/** A pod that does not hand over its shards within this time is deleted, and its standbys take over (protocol §5). */
const HANDOVER_TIMEOUT_MS = 10_000;

/** Input of the checks. */
export interface DeletionView extends Decisions {
  /** Members of the desired roster. */
  target: readonly RosterMember[];
}

/** Why a pod cannot be deleted yet; empty if it can. */
type Check = (pod: PodView, world: DeletionView) => string;

/** A drained pod is deleted only if all of these checks pass. */
const CHECKS: readonly Check[] = [
  successorIsMissing,
  isStranded,
  ownsShards,
  isRegistered,
  holdsLastCopy,
  isStillVoter,
];

/** Deletes dead pods, and drained pods that are not needed any more, each with an Event. */
export function deletionSteps(world: DeletionView): Step[] {
  return world.pods.flatMap((pod) => {
    const { name, uid } = pod;
    const isInTheWay = takesRoomOfSuccessor(pod, world);
    const reason = isInTheWay
      ? `${name} is lost with its node, and the quota needs its room`
      : reasonToDelete(pod, world);
    if (reason === undefined) return [];
    return [
      { type: 'deletePod', name, uid, reason, ...(isInTheWay && { isForced: true }) },
      eventStep({ kind: 'Pod', name, uid }, 'PodDeleted', reason),
    ];
  });
}

/**
 * Whether a lost pod must be deleted by force, because it fills the quota that its successor needs. No kubelet will
 * confirm the end of a lost pod, so the quota counts it until its object is removed. Its calls have moved by then.
 */
function takesRoomOfSuccessor(pod: PodView, world: DeletionView): boolean {
  const isQuotaFull = world.observed.rejectedPods?.some(({ why }) => isOverQuota(why)) === true;
  return isQuotaFull && isLost(pod, world) && !isInMinority(world) && shardsOn(pod, world) === 0;
}

function reasonToDelete(pod: PodView, world: DeletionView): string | undefined {
  if (pod.terminating) return undefined;
  if (pod.dead) return hasFailedOnStart(pod, world) ? undefined : `${pod.name} has ended`;
  const draining = world.draining.get(pod.name);
  if (draining === undefined || !isPermanent(draining, world)) return undefined;
  return CHECKS.every((check) => check(pod, world) === '')
    ? `${draining.reason}; it has been drained`
    : undefined;
}

/**
 * Whether a drain ends with the deletion of the pod. Without surge, a pod on a cordoned node is left to its eviction,
 * since there may be no other node for its successor.
 */
function isPermanent(draining: MoveReason, { spec }: World): boolean {
  if (draining.cause === 'NodeCordoned') return spec.rollout.maxSurge > 0;
  return !countsAsReplica(draining);
}

/**
 * Keeps an old pod until its successor is ready, if the rollout has a surge and the successor does not need its room.
 * Other outdated pods need not be ready, since only their own successors can mend them.
 */
function successorIsMissing(pod: PodView, world: DeletionView): string {
  if (world.spec.rollout.maxSurge === 0 || world.draining.get(pod.name)?.cause === 'ScaleIn') return '';
  if (isUnschedulable(pod) || isReplacedInPlace(pod, world)) return '';
  const settled = countedPods(world, world.draining).filter(
    (each) => each.ready || (world.outdated.has(each) && !isAwaitedStandIn(each, world)),
  );
  return settled.length >= world.spec.replicas ? '' : 'its successor is not ready';
}

function isAwaitedStandIn(pod: PodView, world: World): boolean {
  return isStandIn(pod) && standInSpec(world) !== undefined;
}

function isReplacedInPlace(pod: PodView, { inPlace }: DeletionView): boolean {
  return inPlace?.state === 'due' && inPlace.pod === pod;
}

/**
 * Keeps a pod that may own shards while there is no majority, since no standby could take over. A ready pod without a
 * report may own some: without the keys of the sites, the operator cannot see what it owns.
 */
function isStranded(pod: PodView, world: DeletionView): string {
  if (!isInMinority(world)) return '';
  const mayOwn = shardsOn(pod, world) > 0 || (pod.ready && pod.report === undefined);
  return mayOwn ? 'its shards cannot move without a quorum' : '';
}

function ownsShards(pod: PodView, world: DeletionView): string {
  const count = shardsOn(pod, world);
  if (count === 0 || isIdleAndAlone(pod, world)) return '';
  if (hasUncopiedCalls(pod, world)) return 'no other pod has a replica of its calls';
  // The stream of the pod is stuck, so no handover can succeed. Without calls, none is needed.
  if (hasStuckStream(pod) && dialogsOn(pod, world) === 0 && pod.report?.ringing === 0) return '';
  const late = world.moves.filter((move) => move.from === pod && isLate(move, world));
  return late.length === count ? '' : `it still owns ${count} shards`;
}

/**
 * Keeps a pod that is still registered at a target. A drained pod reports its registration until another pod has
 * registered, or until the registrar fails for this pod too.
 */
function isRegistered(pod: PodView, world: DeletionView): string {
  if (!pod.reachable || isForced(pod) || shardsOn(pod, world) > 0) return '';
  const own = pod.report?.status.targetRegistrations?.find(({ registered }) => registered);
  return own === undefined ? '' : `it is still registered at target ${own.target}`;
}

/** Whether a pod has no calls, and no other pod is ready to take its shards. It is then deleted without a handover. */
function isIdleAndAlone(pod: PodView, world: World): boolean {
  return world.pods.every((each) => each === pod || each.dead || !each.ready) && dialogsOn(pod, world) === 0;
}

function isLate(move: Move, { clock }: World): boolean {
  const since = requestedSinceMs(move);
  const isBraked =
    move.shard.resource.status?.pendingMove?.brakeState !== undefined ||
    move.from.report?.refusedHandOvers.some(({ brakeState }) => brakeState !== undefined) === true;
  return move.requested && !isBraked && since !== undefined && clock.hasReached(since + HANDOVER_TIMEOUT_MS);
}

/**
 * Keeps a pod that has the last replica of a shard: each such shard first needs a complete replica on a pod that stays.
 */
function holdsLastCopy(pod: PodView, world: DeletionView): string {
  const staying = world.pods.filter((each) => !each.dead && each !== pod && !world.draining.has(each.name));
  const needed = world.shards.find(({ owner, standbysInSync }) => {
    const holders = [...standbysInSync, owner?.member ?? ''];
    const others = staying.filter((each) => each !== owner && holders.includes(each.member));
    return (
      standbysInSync.includes(pod.member) && others.length === 0 && staying.some((each) => each !== owner)
    );
  });
  return needed === undefined ? '' : `it holds the only replica of ${needed.name}`;
}

/**
 * Keeps a pod until it has been removed from the roster. If the desired roster still has the pod, whose place passes to
 * its successor, the pod can be deleted now.
 */
function isStillVoter(pod: PodView, { roster, target }: DeletionView): string {
  const isIn = (list: readonly RosterMember[]): boolean => list.some((member) => member.pod === pod.member);
  return isIn(roster?.members ?? []) && !isIn(target) ? 'it must be removed from the roster first' : '';
}
