import { defined, unlessEmpty } from '../../common/defined.ts';
import type { ClusterPodStatus } from '../../schema/resources/sip-cluster.ts';
import { addressWait, advertisedStatus } from '../network/address-changes.ts';
import { drainReason } from '../pods/node-drain.ts';
import type { Decisions } from '../shards/moves.ts';
import { disagreement, isLost } from '../views/evidence.ts';
import { hasFixedSettings } from '../pods/outdated-pods.ts';
import { BUDGET_FIRST, type MoveReason } from '../pods/departures.ts';
import { troubleOf, type PodView } from '../views/pod-view.ts';
import { departureStatus, waitOf } from './pod-waits.ts';
import { isLeavingSite } from '../sites/site-reports.ts';
import { dialogsOn, shardsOn, type World } from '../views/world.ts';

/** `status.pods`: all pods that have an object. */
export function podStatuses(world: Decisions): ClusterPodStatus[] {
  return world.pods.map((pod) => {
    const found = world.draining.get(pod.name);
    const isOutdated = !pod.dead && world.outdated.has(pod);
    return defined<ClusterPodStatus>({
      name: pod.name,
      uid: pod.uid,
      node: pod.node,
      address: pod.object.podIP,
      version: pod.report?.status.version,
      advertised: unlessEmpty(advertisedStatus(pod, world)),
      ready: pod.ready && !pod.dead,
      ...(found === undefined ? phaseOf(pod, world) : drainingPhase(found, isLost(pod, world))),
      ...departureStatus(pod, world),
      ...(isOutdated ? { outdated: true } : {}),
      ...(hasFixedSettings(pod, world.spec) && { fixedSettings: true }),
      dialogs: dialogsOn(pod, world),
      shards: shardsOn(pod, world),
    });
  });
}

type PhaseReason = Pick<ClusterPodStatus, 'phase' | 'reason' | 'cause'>;

function drainingPhase({ cause, reason }: MoveReason, isGone: boolean): PhaseReason {
  if (isGone) return { phase: 'Dead', reason, cause };
  return { phase: cause === 'PodUnready' ? 'Unready' : 'Draining', reason, cause };
}

function phaseOf(pod: PodView, world: Decisions): PhaseReason {
  if (pod.dead)
    return { phase: 'Dead', reason: pod.object.trouble ?? 'its containers have exited, or its node is gone' };
  const doubt = disagreementText(pod, world);
  if (doubt !== undefined) return { phase: 'Unready', reason: doubt };
  const serves = isLeavingSite(pod) ? 'its site is drained' : 'it accepts calls';
  if (pod.ready) return { phase: 'Ready', reason: `${serves}${waitingText(pod, world)}` };
  return unreadyPhase(pod, world);
}

function unreadyPhase(pod: PodView, world: Decisions): PhaseReason {
  const trouble = troubleOf(pod) ?? addressWait(pod, world);
  if (pod.report === undefined) return { phase: 'Starting', reason: trouble ?? startingReason(pod) };
  const isVoter = world.roster?.members.some((member) => member.pod === pod.member) === true;
  if (!isVoter && world.spec.sites === undefined)
    return { phase: 'Joining', reason: trouble ?? 'it is not in the roster yet' };
  const reason = pod.report.status.reason || 'its kubelet does not report it as ready';
  return { phase: 'Unready', reason: trouble ?? reason };
}

/** Why a pod may not be alive; undefined if nothing suggests that. */
function disagreementText(pod: PodView, world: World): string | undefined {
  if (pod.object.takenOut !== true) return disagreement(pod, world);
  return 'it was taken out of its Services, because other pods considered it dead';
}

/**
 * The end of a status message that says why a ready pod is not drained yet, although it should leave or its node is
 * drained.
 */
function waitingText(pod: PodView, world: Decisions): string {
  const ofNode = drainReason(pod, world);
  const wait = waitOf(pod, world);
  if (ofNode !== undefined) return `; its node ${ofNode}, but ${wait?.why ?? BUDGET_FIRST}`;
  return wait === undefined ? '' : `; it may not leave, because ${wait.why}`;
}

function startingReason({ node, object }: PodView): string {
  if (node === '') return 'it has no node yet';
  return object.podIP === '' ? 'it has no address yet' : 'it has not answered yet';
}
