import { namePrefix } from '../../schema/resources/cluster-sites.ts';
import { problemsInForce, specText } from '../../schema/resources/parsed-specs.ts';
import type { ClusterPodStatus, SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import type { Observed, ObservedCluster, ObservedNode, ObservedShard } from './observed.ts';
import { lastGoodSpec, type WrittenSpec } from '../pods/last-good.ts';
import { isIncomplete, needsReplacement } from '../pods/outdated-pods.ts';
import type { PlanClock } from '../plan-clock.ts';
import { isUnschedulable, viewPods, type PodView } from './pod-view.ts';
import { viewShards, type ShardView } from './shard-view.ts';
import { withSiteReadiness } from '../sites/site-readiness.ts';
import { foreignShardsOn } from '../sites/site-reports.ts';

/** How long the scheduler may refuse the node that a pod requires, until it has learned that the former pod there is gone. */
const SCHEDULER_LAG_MS = 5000;

/** Observed state of a cluster, prepared for all parts of the plan. */
export interface World extends SpecInForce {
  observed: Observed;
  /** The time for timestamps that a plan writes. Decisions that depend on the time ask `clock` instead. */
  nowMs: number;
  clock: PlanClock;
  cluster: string;
  /** What the names of its pods and shards begin with. */
  prefix: string;
  /** Sorted by ordinal. */
  pods: PodView[];
  /** The pods that wait for room on the node that they require. They are no replicas, and not among `pods`. */
  waiting: PodView[];
  /** The pods with an older template, which are to be replaced. */
  outdated: ReadonlySet<PodView>;
  /** During a rollout, the spec of the pods that worked before it. */
  lastGood: WrittenSpec | undefined;
  /** Names what is in force although this release refuses it. No rollout goes on until that is corrected. */
  uncorrected: string | undefined;
  /** Shards with a valid spec, sorted by name. */
  shards: ShardView[];
  /** Shards with an invalid spec. */
  rejected: RejectedShard[];
}

/** A DialogShard that is ignored. */
export interface RejectedShard {
  shard: ObservedShard;
  reason: 'SpecInvalid' | 'ClusterMissing';
  message: string;
}

/** Prepares the observed state for the spec in force. */
export function viewWorld(observed: Observed, inForce: SpecInForce, clock: PlanClock): World {
  const cluster = observed.cluster.metadata.name;
  const { sites } = inForce.spec;
  const all = viewPods(cluster, observed.pods, observed.nodes, sites).map((pod) =>
    withSiteReadiness(pod, observed.cluster.status, clock),
  );
  const waiting = all.filter(
    (pod) =>
      pod.requiredNode !== '' && isUnschedulable(pod) && clock.hasReached(pod.createdAtMs + SCHEDULER_LAG_MS),
  );
  const pods = all.filter((pod) => !waiting.includes(pod));
  const shards = observed.shards.map((shard) => checkedForSite(shard, sites?.self));
  return {
    observed,
    nowMs: clock.nowMs,
    clock,
    cluster,
    prefix: namePrefix(cluster, inForce.spec),
    ...inForce,
    pods,
    waiting,
    outdated: new Set(
      pods.filter((pod) => needsReplacement(pod, inForce.spec) || isIncomplete(pod, inForce.spec, observed)),
    ),
    lastGood: lastGoodSpec(observed.cluster, inForce.spec, pods),
    uncorrected: uncorrectedIn(observed),
    shards: viewShards(shards, pods, sites?.self),
    rejected: shards.filter(({ spec }) => spec === undefined).map(invalidShard),
  };
}

function uncorrectedIn({ cluster, refusedTables: [table] = [] }: Observed): string | undefined {
  if (rejection(cluster) !== '' && problemsInForce(cluster.status).length > 0) return 'the spec';
  return table === undefined ? undefined : `the number table in ${table}`;
}

/**
 * Marks a shard as invalid if its name does not begin with its site. The prefix keeps the names of shards unique across
 * sites.
 */
function checkedForSite(shard: ObservedShard, site: string | undefined): ObservedShard {
  if (site === undefined || shard.metadata.name.startsWith(`${site}-`)) return shard;
  const message = `must begin with ${site}-, the site of its SipCluster`;
  const problems = [...shard.problems, { path: 'metadata.name', code: 'CONFIG_VALUE', message } as const];
  return { ...shard, spec: undefined, problems };
}

/** A shard with an invalid spec, with all problems in one message. */
export function invalidShard(shard: ObservedShard): RejectedShard {
  const message = shard.problems.map((problem) => `${problem.path}: ${problem.message}`).join('; ');
  return { shard, reason: 'SpecInvalid', message };
}

/** The spec that the pods run on. */
export interface SpecInForce {
  spec: SipClusterSpec;
  /** Its metadata.generation. */
  generation: number;
  /** The spec as the user wrote it, as JSON. */
  json: string;
}

/** The current spec if it is valid, otherwise the last valid one; undefined if there never was one. */
export function specInForce(cluster: ObservedCluster): SpecInForce | undefined {
  const { spec, problems, accepted, metadata } = cluster;
  if (spec !== undefined && problems.length === 0)
    return { spec, generation: metadata.generation ?? 0, json: specText(cluster.written) };
  if (accepted === undefined) return undefined;
  return { ...accepted, json: cluster.status?.specInForce?.json ?? '' };
}

/** The problems of the current spec in one message; empty if it is in force. */
export function rejection(cluster: ObservedCluster): string {
  const { spec, problems } = cluster;
  if (spec !== undefined && problems.length === 0) return '';
  if (problems.length === 0) return 'there is no spec';
  return problems.map(({ path, message }) => (path === '' ? message : `${path}: ${message}`)).join('; ');
}

/** Number of dialogs in the shards that a pod owns, those of other sites included. */
export function dialogsOn(pod: PodView, { shards }: World): number {
  const foreign = foreignShardsOn(pod).reduce((sum, { shard }) => sum + (pod.report?.dialogs[shard] ?? 0), 0);
  return shards.reduce((sum, shard) => (shard.owner === pod ? sum + shard.dialogs : sum), foreign);
}

/** Number of shards that a pod owns, those of other sites included. */
export function shardsOn(pod: PodView, { shards }: World): number {
  return shards.filter((shard) => shard.owner === pod).length + foreignShardsOn(pod).length;
}

/** The node of a pod or an endpoint; undefined if it has none, or if the operator does not see it. */
export function nodeOf({ node }: Pick<PodView, 'node'>, { observed }: World): ObservedNode | undefined {
  return observed.nodes.find(({ metadata }) => metadata.name === node);
}

/** What the last status says of a pod; undefined if it is new. */
export function formerStatusOf({ uid }: PodView, { observed }: World): ClusterPodStatus | undefined {
  return observed.cluster.status?.pods.find((each) => each.uid === uid);
}
