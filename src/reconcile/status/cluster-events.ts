// Derives the Kubernetes Events of a SipCluster and its pods by comparing the previous status with the new one.

import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import { clusterSubject, eventStep } from '../step.ts';
import type { ClusterPodStatus, SipClusterStatus } from '../../schema/resources/sip-cluster.ts';
import type { Condition } from '../../schema/status/status-schema.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { isDisagreement } from '../views/evidence.ts';
import { ALL_RESTARTED } from './full-restart.ts';
import type { Observed, ObservedCluster } from '../views/observed.ts';
import type { RosterPlan } from '../shards/rosters.ts';
import { conditionIn, type ConditionType } from './status.ts';
import type { EventSubject, Step } from '../step.ts';

/** The previous and the new status of a cluster. */
interface Change {
  readonly about: EventSubject;
  readonly cluster: ObservedCluster;
  readonly before: SipClusterStatus | undefined;
  readonly after: ClusterStatus;
  /** A condition as it was, and as it is. */
  readonly condition: (type: ConditionType) => (Condition | undefined)[];
}

const SOURCES = [
  specEvents,
  scaleEvents,
  rolloutEvents,
  quorumEvents,
  siteEvents,
  restartEvents,
  lossEvents,
  pauseEvents,
  problemEvents,
  podProblemEvents,
  orphanedVoterEvents,
  callMoveEvents,
  podEvents,
];

/** The Event for a new roster. */
export function rosterEvents(about: EventSubject, { roster, store }: RosterPlan): Step[] {
  if (roster === undefined || store === undefined || store.kind === 'adopted') return [];
  const note = `roster ${roster.number} with ${roster.members.length} voters: ${store.reason}`;
  return [eventStep(about, store.kind === 'reset' ? 'RosterReset' : 'RosterIssued', note)];
}

/** The Events for everything that the new status changes. */
export function clusterEvents(observed: Observed, after: ClusterStatus): Step[] {
  const { cluster } = observed;
  const before = cluster.status;
  const condition: Change['condition'] = (type) =>
    [before, after].map((each) => conditionIn(each?.conditions, type));
  const change = { about: clusterSubject(observed), after, before, cluster, condition };
  return SOURCES.flatMap((eventsOf) => eventsOf(change));
}

function specEvents({ about, after, before, condition }: Change): Step[] {
  const [was, is] = condition('Accepted');
  if (is?.status === 'False')
    return is.message === was?.message ? [] : [eventStep(about, 'SpecRejected', is.message)];
  const generation = after.specInForce?.generation;
  if (generation === undefined || generation === before?.specInForce?.generation) return [];
  return [eventStep(about, 'SpecAccepted', `generation ${generation} of the spec is in force`)];
}

function scaleEvents({ about, after, cluster }: Change): Step[] {
  const was = cluster.accepted?.spec.replicas;
  const is = cluster.spec?.replicas;
  if (was === undefined || is === undefined || was === is) return [];
  if (after.specInForce?.generation === cluster.status?.specInForce?.generation) return [];
  if (is > was) return [eventStep(about, 'ScaledOut', `replicas: ${was} to ${is}`)];
  const going = after.pods.filter((pod) => pod.cause === 'ScaleIn').map((pod) => pod.name);
  const names = going.length === 0 ? '' : `; removing ${going.join(', ')}`;
  return [eventStep(about, 'ScaledIn', `replicas: ${was} to ${is}${names}`)];
}

function rolloutEvents({ about, after, before, condition }: Change): Step[] {
  if (before === undefined) return [];
  const was = before.pods.filter((pod) => pod.outdated === true).length;
  const is = after.pods.filter((pod) => pod.outdated === true).length;
  const [former, upToDate] = condition('UpToDate');
  for (const reason of ['RolloutHalted', 'RolloutStuck'] as const)
    if (upToDate?.reason === reason && former?.reason !== reason)
      return [eventStep(about, reason, upToDate.message)];
  if (was === 0 && is > 0) return [eventStep(about, 'RolloutStarted', `${is} pods have an older template`)];
  return hasBecomeTrue(former, upToDate)
    ? [eventStep(about, 'RolloutFinished', 'all pods have the current template')]
    : [];
}

function hasBecomeTrue(was: Condition | undefined, is: Condition | undefined): boolean {
  return was?.status === 'False' && is?.status === 'True';
}

function quorumEvents({ about, condition }: Change): Step[] {
  const [was, is] = condition('Quorum');
  const wasLost = was?.reason === 'MajorityLost';
  const isLost = is?.reason === 'MajorityLost';
  if (is === undefined || wasLost === isLost) return [];
  // Without a pod that answers, nothing is known about the voters of sites.
  if (is.reason === 'PodsStarting') return [];
  return [eventStep(about, isLost ? 'QuorumLost' : 'QuorumRegained', is.message)];
}

/** The Events for the conditions of sites: when one becomes False, and when it becomes True again. */
const SITE_EVENTS = [
  { type: 'SitesConnected', bad: 'SitesDisconnected', good: 'SitesConnected' },
  { type: 'RemoteCopies', bad: 'RemoteCopiesLost', good: 'RemoteCopiesRestored' },
  { type: 'SitesAgree', bad: 'SitesDisagree', good: undefined },
] as const;

function siteEvents({ about, condition }: Change): Step[] {
  const changes = SITE_EVENTS.flatMap(({ type, bad, good }) => {
    const [was, is] = condition(type);
    const wasBad = was?.status === 'False';
    if (is?.status === 'False')
      return wasBad && was.reason === is.reason ? [] : [eventStep(about, bad, is.message)];
    return wasBad && is?.status === 'True' && good ? [eventStep(about, good, is.message)] : [];
  });
  const [was, is] = condition('SiteDrained');
  if (was === undefined || is === undefined || was.reason === is.reason) return changes;
  const reason = is.reason === 'DrainImpossible' ? 'SiteDrainBlocked' : 'SiteDrainChanged';
  return [...changes, eventStep(about, reason, is.message)];
}

function restartEvents({ about, after: { lastRestart }, before }: Change): Step[] {
  if (lastRestart === undefined || lastRestart.at === before?.lastRestart?.at) return [];
  const note = `${ALL_RESTARTED}; ${callsWere(lastRestart.restoredCalls)} restored from disk`;
  return [eventStep(about, 'AllPodsRestarted', note)];
}

function callsWere(count: number): string {
  return count === 1 ? '1 call was' : `${count} calls were`;
}

function lossEvents({ about, after: { callsLost }, before }: Change): Step[] {
  if (callsLost === undefined || callsLost.at === before?.callsLost?.at) return [];
  const calls = callsWere(callsLost.last);
  return [eventStep(about, 'CallsLost', `${calls} lost: no replica was left, so the endpoints get no BYE`)];
}

/** Events with the messages of conditions that are False. */
function problemEvents({ about, condition }: Change): Step[] {
  const reasons = { ReferencesFound: 'ReferenceMissing', MediaReady: 'MediaRelayUnavailable' } as const;
  return (['ReferencesFound', 'MediaReady'] as const).flatMap((type) => {
    const [was, is] = condition(type);
    if (is?.status !== 'False' || is.message === was?.message) return [];
    // The Event for ReferencesFound already says what is missing.
    if (type === 'MediaReady' && is.reason === 'ReferencesMissing') return [];
    return [eventStep(about, is.reason === 'NumberTableRefused' ? is.reason : reasons[type], is.message)];
  });
}

/** One Event for each problem that pods have not reported before. */
function podProblemEvents({ about, after, before }: Change): Step[] {
  const keyOf = ({ kind, subject }: ClusterProblem): string => `${kind} ${subject}`;
  const known = new Set(before?.problems?.map(keyOf));
  const fresh = (after.problems ?? []).filter(
    (problem) => problem.pods.length > 0 && !known.has(keyOf(problem)),
  );
  const distinct = new Map(fresh.map((problem) => [keyOf(problem), problem]));
  return [...distinct.values()].map(({ cost, what }) => eventStep(about, 'ProblemFound', `${what}. ${cost}`));
}

function callMoveEvents({ about, after: { callMove }, before }: Change): Step[] {
  const was = before?.callMove;
  if (callMove?.finishedAt === undefined) return [];
  if (callMove.id === was?.id && was.finishedAt !== undefined) return [];
  const { failed, moved, phase, reason, to } = callMove;
  if (phase === 'Rejected') return [eventStep(about, 'CallMoveRejected', reason)];
  const note = `${phase.toLowerCase()}: ${moved} calls moved to ${to}, ${failed} stay where they are`;
  return [eventStep(about, 'CallMoveFinished', note)];
}

function pauseEvents({ about, condition }: Change): Step[] {
  const [was, is] = condition('Moving');
  const wasPaused = was?.reason === 'OperatorPaused';
  if (is === undefined || wasPaused === (is.reason === 'OperatorPaused')) return [];
  return [
    wasPaused
      ? eventStep(about, 'Resumed', 'the operator manages the cluster again')
      : eventStep(about, 'Paused', is.message),
  ];
}

/**
 * The Event for voters that are alive although their pod was deleted. It is about the cluster, since there is no pod to
 * attach it to.
 */
function orphanedVoterEvents({ about, condition }: Change): Step[] {
  const [was, is] = condition('EvidenceAgrees');
  if (was?.status !== 'Unknown' || is?.status !== 'False') return [];
  return [eventStep(about, 'EvidenceDisagrees', is.message)];
}

function podEvents({ after, before }: Change): Step[] {
  const was = before?.pods ?? [];
  const gone = was.filter((pod) => pod.phase !== 'Draining' && pod.phase !== 'Dead' && !has(after.pods, pod));
  return [
    ...gone.map((pod) =>
      eventStep(podSubject(pod), 'PodDied', `${pod.name} was deleted without being drained`),
    ),
    ...after.pods.flatMap((pod) =>
      podEvent(
        was.find((each) => each.uid === pod.uid),
        pod,
      ),
    ),
  ];
}

function has(pods: readonly ClusterPodStatus[], { uid }: ClusterPodStatus): boolean {
  return pods.some((pod) => pod.uid === uid);
}

function podSubject({ name, uid }: ClusterPodStatus): EventSubject {
  return { kind: 'Pod', name, uid };
}

function podEvent(was: ClusterPodStatus | undefined, pod: ClusterPodStatus): Step[] {
  const about = podSubject(pod);
  const isNew = (holds: (status: ClusterPodStatus) => boolean): boolean =>
    holds(pod) && (was === undefined || !holds(was));
  if (isNew(({ phase }) => phase === 'Dead'))
    return isOrderlyEnd(was) ? [] : [eventStep(about, 'PodDied', `${pod.name}: ${pod.reason}`)];
  if (isNew(({ reason }) => isDisagreement(reason)))
    return [eventStep(about, 'EvidenceDisagrees', `${pod.name}: ${pod.reason}`)];
  return pod.cause === was?.cause ? [] : causeEvents(about, was, pod);
}

/** Whether a pod was fully drained before it ended, so that its end is not reported as a death. */
function isOrderlyEnd(was: ClusterPodStatus | undefined): boolean {
  return was?.phase === 'Draining' && was.shards === 0;
}

function causeEvents(about: EventSubject, was: ClusterPodStatus | undefined, pod: ClusterPodStatus): Step[] {
  const is = pod.cause;
  if (is === 'PodUnready' || is === 'PodCordoned' || is === 'NodeCordoned' || is === 'AddressChanged')
    return [eventStep(about, is, pod.reason)];
  const wasCordoned = was?.cause === 'PodCordoned' || was?.cause === 'NodeCordoned';
  if (is !== undefined || !wasCordoned) return [];
  return [eventStep(about, 'PodUncordoned', `${pod.name} accepts calls again`)];
}
