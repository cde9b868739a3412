import type { CallTone } from '../../schema/reports/ladder.ts';
import type { ClusterNote, ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { PeerSummary } from '../status/peer-summaries.ts';
import type { SiteSummary } from '../status/site-summaries.ts';
import type { Explained } from '../status/explained-problems.ts';
import type { Verdict } from '../status/verdict.ts';
import type { RelaySummary, TargetSummary } from '../status/target-summaries.ts';

/** A pod on the page. */
export interface PodView {
  name: string;
  /** `silent`: the pod does not answer, so its numbers are unknown. */
  state: 'ready' | 'unready' | 'draining' | 'silent';
  /** Why it is not ready, or does not answer. */
  reason: string;
  isWitness: boolean;
  /** Empty in a cluster without sites. */
  site: string;
  answered: number;
  ringing: number;
  /** Legs whose endpoint is not yet known to send to this pod. */
  legsAway: number;
}

/** A shard on the page. */
export interface ShardView {
  name: string;
  /** Name of a pod; empty if no owner is known. */
  owner: string;
  epoch: number;
  /** Whether the owner itself reports that it holds the lease. */
  isActing: boolean;
}

/** A server of a target, or a media relay, as all pods together see it. */
export interface ServerView extends RelaySummary, Partial<Omit<TargetSummary, keyof RelaySummary>> {
  /** Why registrations or TLS handshakes with the target fail. */
  problems?: string[];
}

/** Body of GET cluster. */
export interface ClusterView {
  /** Names of the clusters to which the pods belong. */
  clusters: string[];
  /** Why the list of pods may be out of date; empty if it is not. */
  problem: string;
  /** What is wrong with the clusters, worst first. */
  problems: ClusterProblem[];
  notes: ClusterNote[];
  /** The first line of `rehome status`, and the problems and notes as it shows them. */
  verdict: Verdict;
  explained: Explained[];
  sites: SiteSummary[];
  pods: PodView[];
  shards: ShardView[];
  targets: ServerView[];
  peers: PeerSummary[];
  relays: ServerView[];
}

/** A line in the list of calls. */
export interface CallRow {
  /** It is the same while the call is live and after its end. A row that is made from messages alone has its Call-ID here. */
  id: string;
  callId: string;
  startMs: number;
  from: string;
  to: string;
  target: string;
  duration: string;
  /** The state of the call, or why it has ended. */
  result: string;
  tone: CallTone;
  /** Present if the search has found it only in the messages of the pods. */
  isTraced?: true;
  /** Whether the row will stay as it is. */
  isFinal: boolean;
}

/** Body of GET calls. */
export interface CallList {
  /** The newest calls of each pod, in no order, and some of them twice. */
  rows: CallRow[];
  /** One line for each pod whose calls are missing. */
  failures: string[];
  atMs: number;
  /** The pods that have answered in full. The next question names them with this time, and they then look only for news. */
  answered: string[];
}

export const ROWS_PER_PAGE = 25;

/** Negative if `one` stands above `other` in the list. No two rows are equal, so that each is on exactly one page. */
export function compareRows(
  one: Pick<CallRow, 'id' | 'startMs'>,
  other: Pick<CallRow, 'id' | 'startMs'>,
): number {
  return other.startMs - one.startMs || Number(one.id > other.id) - Number(one.id < other.id);
}

/** The rows in the order of the list. Of several with one id, the last counts. */
export function newestFirst(rows: readonly CallRow[]): CallRow[] {
  return [...new Map(rows.map((row) => [row.id, row])).values()].sort(compareRows);
}

/** The state of a site as people read it. */
export function siteStateText(state: SiteSummary['state']): string {
  return state === 'cut off' ? 'isolated' : state;
}
