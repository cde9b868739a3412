// Derives the Kubernetes Events of a SipCluster and its pods by comparing the previous status with the new one.

import { groupBy } from '../../common/group-by.ts';
import { HOUR_MS } from '../../common/time-units.ts';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import { clusterSubject, eventStep } from '../step.ts';
import type { ClusterPodStatus, RosterStatus, SipClusterStatus } from '../../schema/resources/sip-cluster.ts';
import type { Condition } from '../../schema/status/status-schema.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { isEqual } from '../equal.ts';
import { timeOf } from '../views/pod-view.ts';
import type { World } from '../views/world.ts';
import { isDisagreement } from '../views/evidence.ts';
import { ALL_RESTARTED } from './full-restart.ts';
import { nodeEvents } from '../nodes/node-status.ts';
import { storedNodes } from '../nodes/remembered-nodes.ts';
import type { Observed, ObservedCluster } from '../views/observed.ts';
import type { RosterPlan } from '../shards/rosters.ts';
import { conditionIn, type ConditionType } from './status.ts';
import type { EventSubject, Step } from '../step.ts';

/** The previous and the new status of a cluster. */
interface Change {
  readonly about: EventSubject;
  readonly cluster: ObservedCluster;
  /** The uids of all pod objects. */
  readonly existing: ReadonlySet<string | undefined>;
  readonly before: SipClusterStatus | undefined;
  readonly after: ClusterStatus;
  /** A condition as it was, and as it is. */
  readonly condition: (type: ConditionType) => (Condition | undefined)[];
}

const SOURCES = [
  specEvents,
  scaleEvents,
  rolloutEvents,
  rememberedNodeEvents,
  quorumEvents,
  siteEvents,
  failoverEvents,
  drainEvents,
  restartEvents,
  lossEvents,
  pauseEvents,
  problemEvents,
  podProblemEvents,
  orphanedVoterEvents,
  callMoveEvents,
  podEvents,
];

/**
 * The Event for a new roster. Each replaced pod changes the roster several times, which would bury the Events of the
 * SipCluster. So such a change is about the pod that joins or leaves, and is only logged if there is no such pod.
 */
export function rosterEvents({ observed, pods }: World, { roster, store }: RosterPlan): Step[] {
  if (roster === undefined || store === undefined || store.kind === 'adopted') return [];
  const note = `roster ${roster.number} with ${roster.members.length} voters: ${store.reason}`;
  const former = observed.cluster.status?.roster;
  if (store.kind === 'reset') return [eventStep(clusterSubject(observed), 'RosterReset', note)];
  if (former === undefined) return [eventStep(clusterSubject(observed), 'RosterIssued', note)];
  const has = ({ members }: RosterStatus, member: string): boolean =>
    members.some(({ pod }) => pod === member);
  const pod = pods.find(({ member }) => has(former, member) !== has(roster, member));
  return pod === undefined ? [] : [eventStep(podSubject(pod), 'RosterIssued', note)];
}

/** The Events for everything that the new status changes. */
export function clusterEvents(observed: Observed, after: ClusterStatus): Step[] {
  const { cluster } = observed;
  const before = cluster.status;
  const condition: Change['condition'] = (type) =>
    [before, after].map((each) => conditionIn(each?.conditions, type));
  const existing = new Set(observed.pods.map(({ metadata }) => metadata.uid));
  const change = { about: clusterSubject(observed), after, before, cluster, condition, existing };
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
  return hasBecomeTrue(former, upToDate) && former?.reason !== 'SpecInvalid'
    ? [eventStep(about, 'RolloutFinished', 'all pods have the current template')]
    : [];
}

function rememberedNodeEvents({ about, after, cluster, condition }: Change): Step[] {
  const [, moving] = condition('Moving');
  const isManaged = moving !== undefined && moving.reason !== 'OperatorPaused' && after.phase !== 'Deleting';
  return isManaged ? nodeEvents(about, storedNodes(cluster), after.nodes ?? []) : [];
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

function failoverEvents({ about, after: { countedAt, lastFailover }, before }: Change): Step[] {
  if (lastFailover === undefined || isEqual(lastFailover, before?.lastFailover)) return [];
  const { at, lost, moved, pod, reason } = lastFailover;
  // A status that is new, as after a restore, learns of failovers that the pods had long ago.
  if (before?.lastFailover === undefined && timeOf(countedAt) - timeOf(at) > HOUR_MS) return [];
  const note = `${pod} failed at ${at} (${reason}): ${callsWere(moved)} moved to other pods, and ${callsWere(lost)} lost`;
  return [eventStep(about, 'Failover', note)];
}

/** One Event for each node whose first pod begins to hand over its calls, whether the operator or an eviction has come first. */
function drainEvents({ about, after, before }: Change): Step[] {
  const isDrained = ({ nodeDrained, phase }: ClusterPodStatus): boolean =>
    nodeDrained === true && phase === 'Draining';
  const known = new Set(before?.pods.filter(isDrained).map(({ node }) => node));
  const fresh = after.pods.filter((pod) => isDrained(pod) && !known.has(pod.node));
  return [...groupBy(fresh, ({ node }) => node)].map(([node, pods]) => {
    const parts = pods.map(
      ({ dialogs, name }) => `${name} hands over ${dialogs} ${dialogs === 1 ? 'call' : 'calls'}`,
    );
    return eventStep(about, 'NodeDrained', `node ${node} is drained: ${parts.join(', ')}`);
  });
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

function podEvents({ after, before, existing }: Change): Step[] {
  const was = before?.pods ?? [];
  const gone = was.filter(
    (pod) => pod.phase !== 'Draining' && pod.phase !== 'Dead' && !existing.has(pod.uid),
  );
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

function podSubject({ name, uid }: Omit<EventSubject, 'kind'>): EventSubject {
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
