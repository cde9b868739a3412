import { defined } from '../../common/defined.ts';
import { waitText } from '../../policy/leaving/may-leave.ts';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { ClusterPodStatus } from '../../schema/resources/sip-cluster.ts';
import { WAIT_REASONS, type WaitReason } from '../../schema/status/wait-reasons.ts';
import type { PodWait } from '../pods/departures.ts';
import { evictionWait } from '../pods/evictions.ts';
import { callsKeptSince, isVoluntary, keptCalls, serviceOf } from '../pods/leave-facts.ts';
import { drainReason } from '../pods/node-drain.ts';
import type { PlacementView } from '../shards/assignment.ts';
import type { PodView } from '../views/pod-view.ts';
import { problemOfOperator } from './operator-problem.ts';

/** The waits that say something about the pod itself. The others follow from the state of the cluster, which the conditions show. */
const OF_POD: readonly WaitReason[] = ['CallsHeld', 'CallsMoving', 'CallsNotReplicated', 'OnlyPath'];

/** What the status says about the departure of a pod, and what the next plan has to know of it. */
export function departureStatus(
  pod: PodView,
  world: PlacementView,
): Pick<ClusterPodStatus, 'callsKeptSince' | 'nodeDrained' | 'waitsFor' | 'wasReady'> {
  if (pod.dead) return {};
  const isDrained = isVoluntary(world.draining.get(pod.name)?.cause);
  const service = serviceOf(pod, world);
  const wasReady = isDrained ? service === 'serving' : !pod.ready && service !== 'unready';
  return defined({
    waitsFor: waitOf(pod, world)?.reason,
    callsKeptSince: keptSince(pod, isDrained, world),
    nodeDrained: drainReason(pod, world) === undefined ? undefined : true,
    wasReady: wasReady ? true : undefined,
  });
}

function keptSince(pod: PodView, isDrained: boolean, world: PlacementView): string | undefined {
  const { exist, lackReplicas, whyHeld } = keptCalls(pod, world);
  const isKept = (isDrained && exist) || lackReplicas === true || whyHeld !== undefined;
  return isKept ? (callsKeptSince(pod, world) ?? new Date(world.nowMs).toISOString()) : undefined;
}

/** Why a pod has not left although it should, or could not be evicted; undefined if nothing keeps it. */
export function waitOf(pod: PodView, world: PlacementView): PodWait | undefined {
  if (pod.dead || pod.terminating) return undefined;
  const asked = world.waits.get(pod.name);
  if (asked?.departure === 'nodeDrain') return asked;
  if (asked?.departure === 'cordon' && !world.draining.has(pod.name)) return asked;
  if (asked && OF_POD.includes(asked.reason)) return asked;
  const wait = evictionWait(pod, world);
  return wait && OF_POD.includes(wait.reason) ? { ...wait, departure: 'eviction' } : undefined;
}

/**
 * A problem for each pod that waits to leave. A rollout or cordon that the brake holds is left out, because the pod
 * reports that itself.
 */
export function waitProblems(world: PlacementView): ClusterProblem[] {
  return world.pods.flatMap((pod) => {
    const wait = waitOf(pod, world);
    if (wait === undefined || wait.reason === 'CallsMoving') return [];
    const ofNode = drainReason(pod, world);
    if (wait.reason === 'CallsHeld' && ofNode === undefined && wait.departure !== 'eviction') return [];
    const what = `${ofNode === undefined ? '' : `node ${pod.node} ${ofNode}, but `}${waitText(pod.name, wait)}`;
    const { action } = WAIT_REASONS[wait.reason];
    return { ...problemOfOperator({ kind: 'DrainWaiting', subject: pod.name, what }, world), action };
  });
}
