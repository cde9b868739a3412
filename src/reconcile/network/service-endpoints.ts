import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import { PlanClock } from '../plan-clock.ts';
import { isEstablished } from '../views/evidence.ts';
import type { Observed } from '../views/observed.ts';
import type { PodView } from '../views/pod-view.ts';
import { hearsVoters, isInMinority } from '../sites/site-reports.ts';
import { type Plan, type Step } from '../step.ts';
import { specInForce, viewWorld, type World } from '../views/world.ts';

/** Reason in the condition Ready of a pod that the operator has taken out of its Services. */
export const TAKEN_OUT = 'DeadForMesh';

/**
 * The least time that a pod stays out of its Services, counted from the time in its condition Ready, which has whole
 * seconds. Another operator process may have taken it out because of reports that this process has yet to receive.
 */
const LEAST_OUT_MS = 2000;

/**
 * Takes pods that the mesh considers dead out of their Services, and puts them back when it hears them again. Both steps write the
 * condition Ready, which a living kubelet overwrites with its own view (decision 0018).
 */
export function endpointSteps(world: World): Step[] {
  const suspects = world.pods.filter((pod) => pod.object.ready && reporters(pod, false, world).length > 0);
  const takenOut = world.pods.filter(({ object }) => object.takenOut === true);
  return [
    ...removalSteps(suspects, world),
    ...takenOut.filter((pod) => mayReturn(pod, world)).map(returnStep),
  ];
}

/**
 * The plan of an operator that is not the leader: it only takes dead pods out of their Services and puts them back. It
 * cannot leave that to the leader, which may have died with the same node.
 */
export function planAsFollower(observed: Observed, nowMs: number): Plan {
  const { deletionTimestamp, annotations } = observed.cluster.metadata;
  const inForce = specInForce(observed.cluster);
  const isLeftAlone = deletionTimestamp !== undefined || annotations?.[ANNOTATIONS.paused.key] !== undefined;
  if (inForce === undefined || isLeftAlone) return { steps: [], againAtMs: Infinity };
  const clock = new PlanClock(nowMs);
  const steps = endpointSteps(viewWorld(observed, inForce, clock));
  return { steps, againAtMs: clock.nextDeadlineMs };
}

/**
 * Takes out the suspects that more pods report as dead than as alive. At least one of the accusers must itself stay in
 * the Services, so that they keep an endpoint.
 */
function removalSteps(suspects: readonly PodView[], world: World): Step[] {
  const outvoted = suspects.filter((pod) => accusers(pod, world).length > reporters(pod, true, world).length);
  return outvoted.flatMap((pod): Step[] => {
    const staying = accusers(pod, world).filter((each) => !outvoted.includes(each));
    if (staying.length === 0 || !isEstablished(pod, world)) return [];
    const { name, uid } = pod;
    const reason = `taking ${name} out of its Services: other pods consider it dead`;
    return [{ type: 'setPodReady', name, uid, ready: false, reason }];
  });
}

/**
 * The pods that report this pod as dead and can be trusted. A pod in a minority is not trusted, since to it the
 * majority seems dead.
 */
function accusers(pod: PodView, world: World): PodView[] {
  return reporters(pod, false, world).filter(
    (each) => isEstablished(each, world) && !each.terminating && hearsMajority(each, world),
  );
}

function hearsMajority(pod: PodView, world: World): boolean {
  // The pods of a partitioned site are still trusted to tell which pods of that site have died.
  if (world.spec.sites !== undefined) return hearsVoters(pod) || isInMinority(world);
  const { report } = pod;
  if (report === undefined) return false;
  const { members, roster } = report.status;
  return 1 + members.filter(({ alive, voter }) => alive && voter).length >= roster.majority;
}

/** The other pods whose latest report has this pod as alive, or as dead. */
function reporters(pod: PodView, alive: boolean, { pods }: World): PodView[] {
  return pods.filter(
    (other) =>
      other !== pod &&
      other.reachable &&
      other.report?.status.members.some((each) => each.pod === pod.member && each.alive === alive) === true,
  );
}

/**
 * Whether a pod may be put back into its Services. Only reports from after its removal count as signs of life: an older
 * report may be stale, because a link fails only after its poll has timed out.
 */
function mayReturn(pod: PodView, world: World): boolean {
  if (!world.clock.hasReached(returnsAtMs(pod)) || pod.dead || !pod.reachable) return false;
  if (pod.report?.status.ready !== true || isOnUnreadyNode(pod, world)) return false;
  const hearing = reporters(pod, true, world).filter(
    ({ object }) => object.reportedAtMs >= pod.object.readySinceMs,
  );
  return hearing.length > reporters(pod, false, world).length;
}

/**
 * Whether the node of a pod is not ready. Such a pod must not be marked as ready: the node controller keeps the pods of
 * that node unready, and leaves a condition alone that is already False.
 */
function isOnUnreadyNode({ node }: PodView, { observed }: World): boolean {
  return observed.nodes.some(({ metadata, ready }) => metadata.name === node && !ready);
}

function returnsAtMs({ object }: PodView): number {
  return object.readySinceMs + LEAST_OUT_MS;
}

function returnStep({ name, uid }: PodView): Step {
  const reason = `putting ${name} back into its Services: other pods hear it again`;
  return { type: 'setPodReady', name, uid, ready: true, reason };
}
