import type { Ladder } from '../../schema/reports/ladder.ts';
import type { SiteSummary } from '../site-summaries.ts';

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
export interface ServerView {
  target: string;
  address: string;
  health: string;
  /** Of a server, on all pods. */
  calls?: number;
  registration?: string;
  /** Why registrations or TLS handshakes with the target fail. */
  problems?: string[];
  isWell: boolean;
}

/** Body of GET cluster. */
export interface ClusterView {
  /** Names of the clusters to which the pods belong. */
  clusters: string[];
  /** Why the list of pods may be out of date; empty if it is not. */
  problem: string;
  sites: SiteSummary[];
  pods: PodView[];
  shards: ShardView[];
  targets: ServerView[];
  relays: ServerView[];
}

/** Body of GET ladders. */
export interface SearchAnswer {
  ladders: Ladder[];
  /** One line for each pod whose messages are missing. */
  failures: string[];
  /** Whether older calls match, too. */
  hasMore: boolean;
  /** The pods have the messages of all calls since this time. */
  keptSinceMs: number | undefined;
}
