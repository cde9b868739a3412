import { eventStep } from '../step.ts';
import type { ClusterPodStatus, SipClusterStatus } from '../../schema/resources/sip-cluster.ts';
import type { Condition } from '../../schema/status/status-schema.ts';
import type { ClusterStatus } from './cluster-status.ts';
import { isDisagreement } from '../views/evidence.ts';
import { ALL_RESTARTED } from './full-restart.ts';
import type { Observed } from '../views/observed.ts';
import type { RosterPlan } from '../shards/rosters.ts';
import { conditionIn, type ConditionType } from './status.ts';
import type { EventSubject, Step } from '../step.ts';

/** The Event for a new roster. */
export function rosterEvents(about: EventSubject, { roster, store }: RosterPlan): Step[] {
  if (roster === undefined || store === undefined || store.kind === 'adopted') return [];
  const note = `roster ${roster.number} with ${roster.members.length} voters: ${store.reason}`;
  return [eventStep(about, store.kind === 'reset' ? 'RosterReset' : 'RosterIssued', note)];
}

/** The Events for everything that the new status changes. */
export function clusterEvents(observed: Observed, after: ClusterStatus): Step[] {
  const { metadata, status: before } = observed.cluster;
  const about: EventSubject = { kind: 'SipCluster', name: metadata.name, uid: metadata.uid ?? '' };
  return [
    ...specEvents(about, before, after),
    ...scaleEvents(about, observed, after),
    ...rolloutEvents(about, before, after),
    ...quorumEvents(about, before, after),
    ...siteEvents(about, before, after),
    ...restartEvents(about, before, after),
    ...lossEvents(about, before, after),
    ...pauseEvents(about, before, after),
    ...problemEvents(about, before, after),
    ...orphanedVoterEvents(about, before, after),
    ...callMoveEvents(about, before, after),
    ...podEvents(before, after),
  ];
}

function specEvents(about: EventSubject, before: SipClusterStatus | undefined, after: ClusterStatus): Step[] {
  const [was, is] = [before, after].map((each) => conditionIn(each?.conditions, 'Accepted'));
  if (is?.status === 'False')
    return is.message === was?.message ? [] : [eventStep(about, 'SpecRejected', is.message)];
  const generation = after.specInForce?.generation;
  if (generation === undefined || generation === before?.specInForce?.generation) return [];
  return [eventStep(about, 'SpecAccepted', `generation ${generation} of the spec is in force`)];
}

function scaleEvents(about: EventSubject, { cluster }: Observed, after: ClusterStatus): Step[] {
  const was = cluster.accepted?.spec.replicas;
  const is = cluster.spec?.replicas;
  if (was === undefined || is === undefined || was === is) return [];
  if (after.specInForce?.generation === cluster.status?.specInForce?.generation) return [];
  if (is > was) return [eventStep(about, 'ScaledOut', `replicas: ${was} to ${is}`)];
  const going = after.pods.filter((pod) => pod.cause === 'ScaleIn').map((pod) => pod.name);
  const names = going.length === 0 ? '' : `; removing ${going.join(', ')}`;
  return [eventStep(about, 'ScaledIn', `replicas: ${was} to ${is}${names}`)];
}

function rolloutEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  after: ClusterStatus,
): Step[] {
  const [was, is] = [before?.pods, after.pods].map(
    (pods) => pods?.filter((pod) => pod.outdated === true).length ?? 0,
  );
  if (before === undefined || was === undefined || is === undefined) return [];
  const [wasStuck, isStuck] = [before, after].map(stuckFinding);
  if (isStuck !== undefined && wasStuck === undefined)
    return [eventStep(about, 'RolloutStuck', isStuck.message)];
  if (was === 0 && is > 0) return [eventStep(about, 'RolloutStarted', `${is} pods have an older template`)];
  return was > 0 && is === 0
    ? [eventStep(about, 'RolloutFinished', 'all pods have the current template')]
    : [];
}

function stuckFinding(status: Pick<SipClusterStatus, 'conditions'>): Condition | undefined {
  const found = conditionIn(status.conditions, 'UpToDate');
  return found?.reason === 'RolloutStuck' ? found : undefined;
}

function quorumEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  after: ClusterStatus,
): Step[] {
  const [was, is] = [before, after].map((each) => conditionIn(each?.conditions, 'Quorum'));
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

function siteEvents(about: EventSubject, before: SipClusterStatus | undefined, after: ClusterStatus): Step[] {
  const conditions = (type: ConditionType): (Condition | undefined)[] =>
    [before, after].map((each) => conditionIn(each?.conditions, type));
  const changes = SITE_EVENTS.flatMap(({ type, bad, good }) => {
    const [was, is] = conditions(type);
    const wasBad = was?.status === 'False';
    if (is?.status === 'False')
      return wasBad && was.reason === is.reason ? [] : [eventStep(about, bad, is.message)];
    return wasBad && is?.status === 'True' && good ? [eventStep(about, good, is.message)] : [];
  });
  const [was, is] = conditions('SiteDrained');
  if (was === undefined || is === undefined || was.reason === is.reason) return changes;
  const reason = is.reason === 'DrainImpossible' ? 'SiteDrainBlocked' : 'SiteDrainChanged';
  return [...changes, eventStep(about, reason, is.message)];
}

function restartEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  { lastRestart }: ClusterStatus,
): Step[] {
  if (lastRestart === undefined || lastRestart.at === before?.lastRestart?.at) return [];
  const note = `${ALL_RESTARTED}; ${callsWere(lastRestart.restoredCalls)} restored from disk`;
  return [eventStep(about, 'AllPodsRestarted', note)];
}

function callsWere(count: number): string {
  return count === 1 ? '1 call was' : `${count} calls were`;
}

function lossEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  { callsLost }: ClusterStatus,
): Step[] {
  if (callsLost === undefined || callsLost.at === before?.callsLost?.at) return [];
  const calls = callsWere(callsLost.last);
  return [eventStep(about, 'CallsLost', `${calls} lost: no copy was left, so the endpoints get no BYE`)];
}

/** Events with the messages of conditions that are False. */
function problemEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  after: ClusterStatus,
): Step[] {
  const reasons = { ReferencesFound: 'ReferenceMissing', MediaReady: 'MediaRelayUnavailable' } as const;
  return (['ReferencesFound', 'MediaReady'] as const).flatMap((type) => {
    const [was, is] = [before, after].map((each) => conditionIn(each?.conditions, type));
    if (is?.status !== 'False' || is.message === was?.message) return [];
    // ReferencesFound says what is missing.
    if (type === 'MediaReady' && is.reason === 'ReferencesMissing') return [];
    return [eventStep(about, is.reason === 'NumberTableRefused' ? is.reason : reasons[type], is.message)];
  });
}

function callMoveEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  { callMove }: ClusterStatus,
): Step[] {
  const was = before?.callMove;
  if (callMove?.finishedAt === undefined) return [];
  if (callMove.id === was?.id && was.finishedAt !== undefined) return [];
  const { failed, moved, phase, reason, to } = callMove;
  if (phase === 'Rejected') return [eventStep(about, 'CallMoveRejected', reason)];
  const note = `${phase.toLowerCase()}: ${moved} calls moved to ${to}, ${failed} stay where they are`;
  return [eventStep(about, 'CallMoveFinished', note)];
}

function pauseEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  after: ClusterStatus,
): Step[] {
  const [was, is] = [before, after].map((each) => conditionIn(each?.conditions, 'Moving'));
  const wasPaused = was?.reason === 'OperatorPaused';
  if (is === undefined || wasPaused === (is.reason === 'OperatorPaused')) return [];
  return [
    wasPaused
      ? eventStep(about, 'Resumed', 'the operator manages the cluster again')
      : eventStep(about, 'Paused', is.message),
  ];
}

/** Disagreements about existing pods are Events of the pods; orphaned voters have no pod. */
function orphanedVoterEvents(
  about: EventSubject,
  before: SipClusterStatus | undefined,
  after: ClusterStatus,
): Step[] {
  const [was, is] = [before, after].map((each) => conditionIn(each?.conditions, 'EvidenceAgrees'));
  if (was?.status !== 'Unknown' || is?.status !== 'False') return [];
  return [eventStep(about, 'EvidenceDisagrees', is.message)];
}

function podEvents(before: SipClusterStatus | undefined, after: ClusterStatus): Step[] {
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
  return cause(pod) === cause(was) ? [] : causeEvents(about, was, pod);
}

/** A pod that was drained before it ended did not die. */
function isOrderlyEnd(was: ClusterPodStatus | undefined): boolean {
  return was?.phase === 'Draining' && was.shards === 0;
}

function causeEvents(about: EventSubject, was: ClusterPodStatus | undefined, pod: ClusterPodStatus): Step[] {
  const is = cause(pod);
  if (is === 'PodUnready' || is === 'PodCordoned' || is === 'NodeCordoned' || is === 'AddressChanged')
    return [eventStep(about, is, pod.reason)];
  const wasCordoned = cause(was) === 'PodCordoned' || cause(was) === 'NodeCordoned';
  if (is !== undefined || !wasCordoned) return [];
  return [eventStep(about, 'PodUncordoned', `${pod.name} accepts calls again`)];
}

function cause(pod: ClusterPodStatus | undefined): ClusterPodStatus['cause'] {
  return pod?.cause;
}
