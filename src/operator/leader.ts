import { setImmediate } from 'node:timers/promises';
import { sumOf } from '../common/sum.ts';
import { WorkQueue } from '../kube/work-queue.ts';
import { planWithoutCluster } from '../reconcile/shards/ignored-shards.ts';
import { ManagedCluster, StepsFailed, type Leadership } from './managed-cluster.ts';
import { observeShard, type ClusterObjects } from './observe.ts';
import { hasLeftOrphans } from './steps/adoption.ts';
import { keyIdsIn } from './steps/key-secret.ts';
import { LeadershipLost, perform } from './steps/perform.ts';
import { MeshPorts } from './vote/mesh-ports.ts';

/** Number of clusters that are reconciled in parallel; each mostly waits for the API server. */
const WORKERS = 8;
/** How often the signing keys are read again: someone may have replaced them, or their rotation is due. */
const KEYS_INTERVAL_MS = 600_000;
/** The least pause between two scheduled plans. It prevents a busy loop if each plan requests the next one at once. */
const MIN_PAUSE_MS = 20;

/** A ready pod counts as missed after this much silence. A dead pod is no longer ready by then, and so is not counted. */
const MISSED_AFTER_MS = 10_000;

/** One leadership: manages all clusters from the acquisition of the Lease to its loss. */
export class Leader {
  readonly #parts: Leadership;
  readonly #queue: WorkQueue;
  readonly #managed = new Map<string, ManagedCluster>();
  /** The clusters that were deleted during this leadership, until their keys have been dealt with. */
  readonly #deleted = new Set<string>();
  readonly #ports: MeshPorts;

  constructor(parts: Leadership) {
    const { clock, log } = parts;
    this.#parts = parts;
    this.#ports = new MeshPorts(parts.mesh);
    this.#queue = new WorkQueue({
      clock,
      workers: WORKERS,
      work: (key) => this.#reconcile(key),
      onFailure: (key, error, { afterMs }) => {
        // Failed steps have been logged already.
        if (error instanceof StepsFailed || error instanceof LeadershipLost) return;
        log.error('reconciling a cluster failed; retrying', {
          code: 'RECONCILE_FAILED',
          cluster: key,
          error: String(error),
          retryMs: Math.round(afterMs),
        });
      },
    });
  }

  /** Numbers for metrics. */
  get counts(): { clusters: number; reached: number; silent: number; votes: number } {
    const all = [...this.#managed.values()];
    const links = all.map(({ links: each }) => each.count());
    return {
      clusters: all.length,
      reached: links.reduce((sum, { reached }) => sum + reached, 0),
      silent: links.reduce((sum, { silent }) => sum + silent, 0),
      votes: all.filter(({ witness }) => witness.vote !== undefined).length,
    };
  }

  /** The number of ready pods that have long been silent. */
  get missedPods(): number {
    const sinceMs = this.#parts.wallMs() - MISSED_AFTER_MS;
    return sumOf([...this.#managed.values()], ({ links }) => links.silentSince(sinceMs));
  }

  start(): void {
    const { caches } = this.#parts;
    caches.onChange = (key) => {
      this.#queue.add(key);
    };
    this.#planAll();
    this.#followSigningKeys();
  }

  #planAll(): void {
    for (const key of this.#parts.caches.keys()) this.#queue.add(key);
  }

  /**
   * Reloads the signing keys periodically. If they have changed, all clusters are planned again, so that their pods get
   * the new public keys.
   */
  #followSigningKeys(): void {
    const { clock, leads, log, signing } = this.#parts;
    clock.after(KEYS_INTERVAL_MS, () => {
      if (!leads()) return;
      this.#followSigningKeys();
      signing.load().then(
        (haveChanged) => {
          if (haveChanged) this.#planAll();
        },
        (error: unknown) => {
          log.info('reading the signing keys failed; retrying', { error: String(error) });
        },
      );
    });
  }

  /** Stops managing the clusters, without changing them. Resolves when all work in progress has ended. */
  async stop(): Promise<void> {
    this.#parts.caches.onChange = undefined;
    await this.#queue.stop();
    await Promise.all([...this.#managed.keys()].map((key) => this.#release(key)));
  }

  /**
   * Reconciles one cluster. Resolves to the number of milliseconds after which that must be done again even without a
   * change.
   */
  async #reconcile(key: string): Promise<number | undefined> {
    // Changes that arrive together share a plan, and the caches are consistent only between turns of the event loop.
    await setImmediate();
    const { caches, wallMs, metrics } = this.#parts;
    const objects = caches.objectsOf(key);
    const uid = objects?.cluster.metadata.uid ?? '';
    const former = this.#managed.get(key)?.uid;
    if (former !== undefined && former !== uid) {
      await this.#release(key);
      this.#deleted.add(key);
      // The objects may have changed in the meantime.
      return MIN_PAUSE_MS;
    }
    if (objects === undefined) {
      await this.#cleanUp(key);
      return undefined;
    }
    this.#deleted.delete(key);
    const cluster = this.#managed.get(key) ?? this.#manage(key, objects);
    const observe = metrics.planSeconds.startTimer();
    const againAtMs = await cluster.reconcile(objects);
    observe();
    return againAtMs === Infinity ? undefined : Math.max(againAtMs - wallMs(), MIN_PAUSE_MS);
  }

  /**
   * Writes into the status of the DialogShards of a missing cluster that it does not exist. Its keys are removed only if this leader has
   * seen it deleted with its objects: a restore may create the Secret long before the SipCluster.
   */
  async #cleanUp(key: string): Promise<void> {
    const { api, caches, wallMs } = this.#parts;
    const [namespace = '', cluster = ''] = key.split('/');
    const shards = caches.shardsOf(key).map(observeShard);
    const isOver = this.#deleted.has(key) && !(await hasLeftOrphans(api, namespace, cluster));
    const keys = isOver ? keyIdsIn(caches.keySecretOf(key), cluster) : {};
    const { steps } = planWithoutCluster(cluster, { shards, keys }, wallMs());
    const [failed] = await perform(steps, {
      ...this.#parts,
      namespace,
      cluster: { name: cluster, namespace },
      writes: { record: () => undefined },
      links: { setState: () => undefined },
    });
    if (failed !== undefined) throw failed.error;
    this.#deleted.delete(key);
  }

  async #release(key: string): Promise<void> {
    const managed = this.#managed.get(key);
    if (managed === undefined) return;
    this.#managed.delete(key);
    await managed.stop();
    this.#ports.release(managed.uid);
  }

  #manage(key: string, objects: ClusterObjects): ManagedCluster {
    const cluster = new ManagedCluster(key, objects, {
      ...this.#parts,
      log: this.#parts.log.child({ cluster: key }),
      voteAddress: () => this.#ports.of(objects.cluster.metadata.uid ?? ''),
      onChange: () => {
        this.#queue.add(key);
      },
    });
    this.#managed.set(key, cluster);
    return cluster;
  }
}
