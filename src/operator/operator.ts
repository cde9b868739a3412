import { setTimeout } from 'node:timers/promises';
import type { AddressAndPort } from '../schema/base/address.ts';
import type { ClusterPolicy } from '../schema/resources/cluster-policy.ts';
import type { KubeObject } from '../schema/resources/object-type.ts';
import type { KubeApi, ResourceKind } from '../kube/api.ts';
import { DIALOG_SHARDS, PODS, SIP_CLUSTERS } from '../kube/kinds.ts';
import { LeaderElection } from '../kube/leader-election.ts';
import type { Observed } from '../reconcile/views/observed.ts';
import { plan as makePlan } from '../reconcile/plan.ts';
import type { Plan } from '../reconcile/step.ts';
import { Caches } from './caches.ts';
import { sampleClusters } from './cluster-metrics.ts';
import { Follower } from './follower.ts';
import { Leader } from './leader.ts';
import { SigningKeys } from './links/signing-keys.ts';
import type { OperatorRuntime } from './runtime.ts';
import { Succession } from './succession.ts';

/** Name of the Lease for the leader election. */
const LEASE_NAME = 'rehome-operator';
const RETRY_MS = 1000;
const SYNC_PAUSE_MS = 20;

export interface OperatorParts extends OperatorRuntime {
  /** For the Lease, so that a dead connection of `api` cannot cost the leadership. Default: `api`. */
  readonly leaseApi?: KubeApi;
  /** The namespace to watch; empty for all namespaces. */
  readonly namespace: string;
  readonly leaseNamespace: string;
  /** Unique among operators. */
  readonly identity: string;
  /** First mesh address of the operator's votes. */
  readonly mesh: AddressAndPort;
  /** What SipClusters may use. */
  readonly policy: ClusterPolicy;
  /** Default: `plan` of `src/reconcile`. */
  readonly plan?: (observed: Observed, nowMs: number) => Plan;
}

/** One operator process: keeps its caches up to date, and manages the clusters while it is the leader. */
export class Operator {
  readonly #parts: OperatorParts;
  readonly #caches: Caches;
  readonly #election: LeaderElection;
  readonly #signing: SigningKeys;
  #leader: Leader | undefined;
  #follower: Follower | undefined;
  /** Starts and ends leaderships one after the other. */
  #transitions: Promise<void> = Promise.resolve();
  #stopped = false;

  constructor(parts: OperatorParts) {
    const { api, wallMs, log, metrics } = parts;
    this.#parts = parts;
    this.#signing = new SigningKeys({ api, namespace: parts.leaseNamespace, wallMs });
    this.#caches = new Caches({
      ...parts,
      onFailure: (plural, error) => {
        log.info('watch failed; retrying', { kind: plural, error: String(error) });
        metrics.watchFailures.inc({ kind: plural });
      },
      onRelist: (kind, cause, found) => {
        metrics.relists.inc({ kind, cause });
        metrics.foundByRelist.inc({ kind }, found);
      },
    });
    this.#election = this.#newElection();
    metrics.onScrape(() => {
      this.#updateMetrics();
    });
  }

  #newElection(): LeaderElection {
    const { api, leaseApi = api, leaseNamespace: namespace, log } = this.#parts;
    const parts = { ...this.#parts, api: leaseApi, lease: { namespace, name: LEASE_NAME } };
    const succession = new Succession({
      ...parts,
      missedAsLeader: () => this.#leader?.missedPods ?? 0,
      missedAsFollower: async () => (await this.#follower?.tryPods()) ?? Infinity,
      handOver: (successor) => {
        this.#election.handOver(successor);
      },
    });
    return new LeaderElection({
      ...parts,
      onSeen: (lease) => {
        succession.seen(lease, this.#election.term);
      },
      onStarted: (term) => {
        this.#enqueue(() => this.#lead(term));
      },
      onStopped: (reason) => {
        log.info('lost leadership', { reason });
        this.#enqueue(() => this.#leave());
      },
      onFailure: (error) => {
        log.info('reading or writing the Lease failed; retrying', { error: String(error) });
      },
    });
  }

  /** Why this operator could not take over the leadership; empty if it could. */
  unreadyReason(): string {
    const { missing } = this.#caches;
    return missing.length === 0 ? '' : `waiting for the first list of ${missing.join(', ')}`;
  }

  /** Fills the caches, then takes part in the leader election. */
  async start(): Promise<void> {
    this.#caches.start();
    while (this.#caches.missing.length > 0 && !this.#isStopped()) await setTimeout(SYNC_PAUSE_MS);
    if (this.#isStopped()) return;
    this.#follow();
    this.#election.start();
  }

  /** Finishes the work in progress and releases the Lease, so that another operator can take over at once. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await this.#leave();
    await this.#election.stop();
    await this.#transitions;
    await this.#caches.stop();
  }

  #enqueue(act: () => Promise<void>): void {
    this.#transitions = this.#transitions.then(act);
  }

  async #lead(term: number): Promise<void> {
    const { log } = this.#parts;
    const leads = (): boolean => this.#election.term === term && !this.#stopped;
    log.info('became leader', { term });
    while (leads()) {
      try {
        await this.#catchUp(leads);
        await this.#signing.load();
        break;
      } catch (error) {
        log.info('reading objects failed; retrying', { error: String(error) });
        await setTimeout(RETRY_MS);
      }
    }
    await this.#stopFollowing();
    if (!leads()) return;
    const plan = this.#parts.plan ?? makePlan;
    this.#leader = new Leader({
      ...this.#parts,
      plan,
      caches: this.#caches,
      signing: this.#signing,
      term,
      leads,
    });
    this.#leader.start();
  }

  async #leave(): Promise<void> {
    const leader = this.#leader;
    this.#leader = undefined;
    await leader?.stop();
    if (this.#stopped) await this.#stopFollowing();
    else this.#follow();
  }

  #follow(): void {
    if (this.#follower !== undefined) return;
    const { api, leaseNamespace: namespace, wallMs } = this.#parts;
    // The follower gets its own `SigningKeys`, so that a late response to it cannot replace the keys that a leader has
    // just rotated.
    const signing = new SigningKeys({ api, namespace, wallMs });
    this.#follower = new Follower({ ...this.#parts, caches: this.#caches, signing });
    this.#follower.start();
  }

  async #stopFollowing(): Promise<void> {
    const follower = this.#follower;
    this.#follower = undefined;
    await follower?.stop();
  }

  /**
   * Resolves when the caches contain everything that exists now. The previous leader may have written objects that the caches do not have
   * yet, and a voter whose pod is not in the cache would look dead. Rejects with KubeError if the API server does not answer.
   */
  async #catchUp(leads: () => boolean): Promise<void> {
    const { api } = this.#parts;
    for (const kind of [SIP_CLUSTERS, DIALOG_SHARDS, PODS] as ResourceKind[]) {
      const { items } = await api.list(kind, this.#caches.selectionOf(kind));
      const versions = items.map(({ metadata }: KubeObject) => metadata.resourceVersion ?? '');
      while (leads() && !versions.every((version) => this.#caches.hasSeen(kind.plural, version)))
        await setTimeout(SYNC_PAUSE_MS);
    }
  }

  #isStopped(): boolean {
    return this.#stopped;
  }

  #updateMetrics(): void {
    const { metrics, clock } = this.#parts;
    // Removes the values of kinds that are not watched any more.
    metrics.apiSilence.reset();
    for (const [kind, atMs] of this.#caches.lastContactMs())
      if (atMs !== -Infinity) metrics.apiSilence.set({ kind }, (clock.nowMs() - atMs) / 1000);
    const counts = this.#leader?.counts ?? { clusters: 0, reached: 0, silent: 0, votes: 0 };
    metrics.leading.set(this.#leader === undefined ? 0 : 1);
    metrics.clusters.set(counts.clusters);
    metrics.pods.set({ state: 'reached' }, counts.reached);
    metrics.pods.set({ state: 'silent' }, counts.silent);
    metrics.votes.set(counts.votes);
    sampleClusters(metrics, this.#caches.clusters());
  }
}
