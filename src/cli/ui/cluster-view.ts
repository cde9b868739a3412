import { podNameOf } from '../../schema/base/member-id.ts';
import { mergedNotes, mergedProblems, type ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { PodDetails, ShardStatus } from '../../schema/reports/pod-report.ts';
import { clusterProblems } from '../status/cluster-problems.ts';
import { newestShards } from '../status/newest-shards.ts';
import { peerSummaries } from '../status/peer-summaries.ts';
import { siteSummaries } from '../status/site-summaries.ts';
import { explainedProblems } from '../status/explained-problems.ts';
import { verdictOf } from '../status/verdict.ts';
import { relaySummaries, targetProblems, targetSummaries } from '../status/target-summaries.ts';
import type { ClusterView, PodView, ServerView, ShardView } from './answers.ts';

/** What is known about a pod. */
export interface WatchedPod {
  /** Its name in Kubernetes, or its URL. */
  name: string;
  /** Whether other pods have named it as a witness, whose HTTP port may be closed. */
  isWitness?: boolean;
  /** Its last report. */
  last: PodDetails | undefined;
  /** Why that report is out of date; empty if it is not. */
  problem: string;
}

/** What the page shows of these pods. Reports that are out of date only lend a pod its name and role. */
export function clusterView(
  pods: readonly WatchedPod[],
  problem: string,
  ofOperators: readonly ClusterProblem[],
): ClusterView {
  const silent = pods
    .filter((pod) => pod.problem !== '' && pod.isWitness !== true)
    .map((pod) => [podView(pod).name, pod.problem] as const);
  const reports = pods.flatMap((pod) => (pod.problem === '' ? (pod.last ?? []) : []));
  const clusters = [...new Set(pods.flatMap(({ last }) => last?.cluster ?? []))];
  const ofEachCluster = <Key extends string, View extends Record<Key, string>>(
    views: (own: PodDetails[]) => View[],
    key: Key,
  ): View[] =>
    clusters.flatMap((name) =>
      views(reports.filter(({ cluster }) => cluster === name)).map((view) =>
        clusters.length > 1 ? { ...view, [key]: `${name}/${view[key]}` } : view,
      ),
    );
  const problems = clusterProblems(reports, new Map(silent), ofOperators);
  const notes = mergedNotes(reports);
  return {
    clusters,
    problem,
    problems,
    notes,
    verdict: verdictOf(reports, [...problems, ...notes]),
    explained: explainedProblems([...problems, ...notes], reports),
    sites: ofEachCluster(siteSummaries, 'name'),
    pods: pods.map(podView).sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true })),
    shards: newestShards(reports).map(shardView),
    targets: ofEachCluster(targetViews, 'target'),
    peers: ofEachCluster(peerSummaries, 'peer'),
    relays: ofEachCluster(relaySummaries, 'target'),
  };
}

function targetViews(pods: readonly PodDetails[]): ServerView[] {
  const failing = mergedProblems(pods).filter(({ kind }) => kind === 'TargetFailing');
  const all = [
    ...pods.flatMap(targetProblems),
    ...failing.map(({ subject }) => ({ target: subject, why: 'fails most of its calls' })),
  ];
  return targetSummaries(pods).map((summary) => {
    const problems = [
      ...new Set(all.filter(({ target }) => target === summary.target).map(({ why }) => why)),
    ];
    return { ...summary, problems, isWell: summary.isWell && problems.length === 0 };
  });
}

function podView({ name, isWitness = false, last, problem }: WatchedPod): PodView {
  const silent: PodView = {
    name: last === undefined ? name : podNameOf(last.pod),
    state: 'silent',
    reason: problem,
    isWitness: isWitness || last?.role === 'witness',
    site: last?.site ?? '',
    answered: 0,
    ringing: 0,
    legsAway: 0,
  };
  if (last === undefined || problem !== '') return silent;
  return {
    ...silent,
    state: stateOf(last),
    reason: last.reason,
    answered: last.dialogs.confirmed,
    ringing: last.dialogs.early,
    legsAway: last.legs.away,
  };
}

function stateOf({ draining, ready }: PodDetails): PodView['state'] {
  if (draining) return 'draining';
  return ready ? 'ready' : 'unready';
}

function shardView({ shard, owner, epoch, acting }: ShardStatus): ShardView {
  return { name: shard, owner: podNameOf(owner), epoch, isActing: acting };
}
