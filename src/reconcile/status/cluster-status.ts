// Assembles the status of a SipCluster, with its phase and message, and decides when it has to be written.

import { defined, unlessEmpty } from '../../common/defined.ts';
import { without } from '../../common/without.ts';
import { withoutNumbers } from '../../schema/reports/listed-problem.ts';
import { LABELS } from '../../schema/resources/annotations.ts';
import type { SipClusterStatus } from '../../schema/resources/sip-cluster.ts';
import { CLUSTER_CONDITIONS } from '../../schema/status/reasons.ts';
import { rejection } from '../views/world.ts';
import { appliedConfigMaps } from './applied-condition.ts';
import { acceptedFinding, clusterFindings, type ConditionView } from './cluster-conditions.ts';
import { isLost } from '../views/evidence.ts';
import { operatorProblems, healthyFinding, statusProblems } from './cluster-problems.ts';
import { endedCalls } from './ended-calls.ts';
import { restartStatus } from './full-restart.ts';
import { lastFailover } from './last-failover.ts';
import { clusterLosses, unreportedDialogs } from './lost-calls.ts';
import { nodeStatuses } from '../nodes/node-status.ts';
import type { Observed } from '../views/observed.ts';
import { callMoveStatus } from '../shards/call-move.ts';
import { podStatuses } from './pod-status.ts';
import { relocationStatus } from '../pods/relocation.ts';
import { siteStatuses } from '../sites/site-status.ts';
import { rolloutStatus } from './rollout-progress.ts';
import { outageDeadlineAtMs, progressFindings } from './progress-conditions.ts';
import {
  conditionIn,
  conditionsOf,
  decideWrite,
  unmet,
  type ConditionType,
  type WriteDecision,
} from './status.ts';
import { targetRegistrations } from './target-registrations.ts';

/** The part of the status that is written together; the roster is written separately. */
export type ClusterStatus = Omit<SipClusterStatus, 'roster'>;

/** The status of a cluster with a valid spec. */
export function clusterStatus(world: ConditionView): ClusterStatus {
  const { observed, nowMs, shards } = world;
  const { metadata, status: before } = observed.cluster;
  const { generation = 0 } = metadata;
  const pods = podStatuses(world);
  const findings = clusterFindings(world);
  const problems = statusProblems(world, Object.values(findings));
  const progress = progressFindings(findings, world.clock.hasReached(outageDeadlineAtMs(world)));
  const all = { Healthy: healthyFinding(problems), ...findings, ...progress };
  const conditions = conditionsOf(all, before?.conditions, generation, nowMs);
  const phase = phaseOf(conditions, before?.phase);
  return defined({
    observedGeneration: generation,
    phase,
    message: (phase === 'Starting' ? '' : outageText(conditions)) + messageOf(conditions),
    version: unlessEmpty([...new Set(pods.flatMap(({ version }) => version ?? []))].sort())?.join(),
    replicas: world.pods.filter((pod) => !pod.dead && !pod.terminating && !isLost(pod, world)).length,
    selector: `${LABELS.cluster.key}=${world.cluster}`,
    readyReplicas: pods.filter((pod) => pod.ready).length,
    dialogs: pods.reduce((sum, pod) => sum + pod.dialogs, unreportedDialogs(world)),
    shards: shards.length,
    pods,
    nodes: world.paused === undefined ? unlessEmpty(nodeStatuses(world)) : before?.nodes,
    specInForce: { generation: world.generation, json: world.json },
    appliedConfigMaps: appliedConfigMaps(world, conditionIn(conditions, 'Applied')?.status === 'True'),
    targetRegistrations: unlessEmpty(targetRegistrations(world)),
    callMove: world.paused === undefined ? callMoveStatus(world) : before?.callMove,
    lastFailover: lastFailover(world),
    callsLost: clusterLosses(world),
    callsEnded: endedCalls(world, problems),
    relocation: relocationStatus(world, world.relocation),
    rollout: rolloutStatus(world),
    sites: siteStatuses(world),
    ...restartStatus(world),
    problems: unlessEmpty(problems),
    conditions,
    countedAt: new Date(nowMs).toISOString(),
  });
}

/** The status of a cluster without a spec to run on. A stored spec that cannot be read is kept for an operator that can read it. */
export function rejectedClusterStatus(observed: Observed, nowMs: number): ClusterStatus {
  const { cluster } = observed;
  const rejected = rejection(cluster);
  const { metadata, status } = cluster;
  const { generation = 0 } = metadata;
  const accepted = { Accepted: acceptedFinding(rejected) };
  const problems = operatorProblems([accepted.Accepted], { nowMs, observed });
  const all = { Healthy: healthyFinding(problems), ...accepted, ...progressFindings(accepted) };
  return {
    ...emptyStatus(metadata.name),
    problems,
    ...(status?.specInForce !== undefined && { specInForce: status.specInForce }),
    ...(status?.callsEnded !== undefined && { callsEnded: status.callsEnded }),
    ...(status?.callsLost !== undefined && { callsLost: status.callsLost }),
    ...(status?.lastFailover !== undefined && { lastFailover: status.lastFailover }),
    observedGeneration: generation,
    phase: 'Failed',
    message: rejected,
    conditions: conditionsOf(all, status?.conditions, generation, nowMs),
    countedAt: new Date(nowMs).toISOString(),
  };
}

/** The status of a cluster that is being deleted: the previous one with another phase. */
export function deletingStatus({ cluster }: Observed, nowMs: number): ClusterStatus {
  const { metadata, status } = cluster;
  const { generation = 0 } = metadata;
  const finding = unmet('Deleting', 'the cluster is being deleted');
  const own = without({ ...emptyStatus(metadata.name), ...status }, 'roster');
  const others = own.conditions.filter((each) => each.type !== 'Ready');
  return {
    ...own,
    observedGeneration: generation,
    phase: 'Deleting',
    message: finding.message,
    conditions: [...others, ...conditionsOf({ Ready: finding }, status?.conditions, generation, nowMs)],
  };
}

/** Whether the status of a cluster must be written now. */
export function decideClusterWrite(
  before: SipClusterStatus | undefined,
  desired: ClusterStatus,
  nowMs: number,
): WriteDecision {
  return decideWrite(before && without(before, 'roster'), desired, withoutCounts, nowMs);
}

/** Reasons whose message may quote the problem of a pod. */
const QUOTING: readonly string[] = ['RolloutHalted', 'RolloutStuck'];

function withoutCounts(status: ClusterStatus): unknown {
  const { conditions, message, pods, problems } = status;
  // The problems that pods report contain counts, which may be quoted in messages.
  const isCounting = problems?.some((problem) => problem.pods.length > 0) === true;
  return {
    ...status,
    countedAt: '',
    dialogs: 0,
    pods: pods.map((pod) => ({ ...pod, dialogs: 0 })),
    message: isCounting ? withoutNumbers(message) : message,
    conditions: conditions.map((each) =>
      each.type === 'Healthy' || (isCounting && QUOTING.includes(each.reason))
        ? { ...each, message: '' }
        : each,
    ),
    problems: [...new Set(problems?.map(({ what }) => withoutNumbers(what)))],
  };
}

function emptyStatus(cluster: string): SipClusterStatus {
  return {
    observedGeneration: 0,
    phase: 'Pending',
    message: '',
    replicas: 0,
    readyReplicas: 0,
    dialogs: 0,
    shards: 0,
    selector: `${LABELS.cluster.key}=${cluster}`,
    pods: [],
    conditions: [],
  };
}

const URGENT = Object.entries(CLUSTER_CONDITIONS).flatMap(([type, each]) =>
  'isAside' in each ? [] : (type as ConditionType),
);

/**
 * The start of the status message if no pod is available; otherwise empty. The phase Degraded alone does not tell a
 * total outage from a partial one.
 */
function outageText(conditions: SipClusterStatus['conditions']): string {
  const available = conditionIn(conditions, 'Available');
  return available === undefined || available.status === 'True' ? '' : `${available.message}; `;
}

/**
 * The message of the most urgent condition that is False. If that is Ready, missing references are added, since they
 * may be the cause.
 */
function messageOf(conditions: SipClusterStatus['conditions']): string {
  const urgent = URGENT.flatMap((type) => conditionIn(conditions, type) ?? []).filter(
    // Without a roster, the condition Ready says what the first pods wait for.
    ({ status, reason }) =>
      status === 'False' && !['RosterMissing', 'Applying', 'SiteInService'].includes(reason),
  );
  const [first] = urgent;
  if (first === undefined) return conditionIn(conditions, 'Ready')?.message ?? '';
  const cause = urgent.find(({ type }) => first.type === 'Ready' && type === 'ReferencesFound');
  return cause === undefined ? first.message : `${first.message}; ${cause.message}`;
}

/** The phase of a cluster, from its conditions and from whether it has ever been ready. */
function phaseOf(
  conditions: SipClusterStatus['conditions'],
  before: SipClusterStatus['phase'] | undefined,
): SipClusterStatus['phase'] {
  const isTrue = (type: ConditionType): boolean => conditionIn(conditions, type)?.status === 'True';
  const hasQuorum = conditionIn(conditions, 'Quorum')?.reason !== 'MajorityLost';
  if (isTrue('Moving') && hasQuorum) return 'Moving';
  if (isTrue('Ready') && hasQuorum) return 'Ready';
  const wasStarting = before === undefined || ['Pending', 'Starting', 'Failed'].includes(before);
  return wasStarting ? 'Starting' : 'Degraded';
}
