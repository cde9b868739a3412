import { setImmediate } from 'node:timers/promises';
import type { AddressAndPort } from '../schema/base/address.ts';
import { memberId } from '../schema/base/member-id.ts';
import { formatHostPort } from '../common/host-port.ts';
import { WorkQueue } from '../kube/work-queue.ts';
import { planWithoutCluster } from '../reconcile/shards/ignored-shards.ts';
import type { Observed } from '../reconcile/views/observed.ts';
import { highestEpochs } from '../reconcile/views/roster-view.ts';
import type { Plan } from '../reconcile/step.ts';
import type { Caches } from './caches.ts';
import { PodLinks } from './links/pod-links.ts';
import type { SigningKeys } from './links/signing-keys.ts';
import { ManagedCluster, OPERATOR_NAME, StepsFailed, type ManagedClusterParts } from './managed-cluster.ts';
import { observeShard, type ClusterObjects } from './observe.ts';
import type { OperatorRuntime } from './runtime.ts';
import { keyIdsIn } from './steps/key-secret.ts';
import { LeadershipLost, perform } from './steps/perform.ts';
import { MeshPorts } from './vote/mesh-ports.ts';
import { openWitnessNode } from './vote/witness-node.ts';
import { Witness } from './vote/witness.ts';

/** Number of clusters that are reconciled in parallel; each mostly waits for the API server. */
const WORKERS = 8;
/** How often the signing keys are read again: someone may have replaced them, or their rotation is due. */
const KEYS_INTERVAL_MS = 600_000;
/** Protects against a plan that requests the next plan at once. */
const MIN_PAUSE_MS = 20;

/** Dependencies of `Leader`. */
export interface LeaderParts extends OperatorRuntime {
  readonly caches: Caches;
  readonly plan: (observed: Observed, nowMs: number) => Plan;
  /** First mesh address of the operator's votes. */
  readonly mesh: AddressAndPort;
  /** Namespace of the Lease, and of the operator's pods. */
  readonly leaseNamespace: string;
  readonly signing: SigningKeys;
  /** Number of this leadership, which is higher than that of any previous leader. */
  readonly term: number;
  /** Whether the Lease is certainly held at this moment. */
  readonly leads: () => boolean;
}

interface Managed {
  cluster: ManagedCluster;
  links: PodLinks;
  witness: Witness;
}

/** One leadership: manages all clusters from the acquisition of the Lease to its loss. */
export class Leader {
  readonly #parts: LeaderParts;
  readonly #queue: WorkQueue;
  readonly #managed = new Map<string, Managed>();
  readonly #ports: MeshPorts;

  constructor(parts: LeaderParts) {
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

  /** All pods get the changed public keys. */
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

  /** Leaves every cluster as it is; resolves when all work in progress has ended. */
  async stop(): Promise<void> {
    this.#parts.caches.onChange = undefined;
    await this.#queue.stop();
    await Promise.all([...this.#managed.keys()].map((key) => this.#release(key)));
  }

  /** Resolves to the number of milliseconds after which the cluster must be reconciled again even without a change. */
  async #reconcile(key: string): Promise<number | undefined> {
    // Changes that arrive together share a plan, and the caches are consistent only between turns of the event loop.
    await setImmediate();
    const { caches, wallMs, metrics } = this.#parts;
    const objects = caches.objectsOf(key);
    const uid = objects?.cluster.metadata.uid ?? '';
    const former = this.#managed.get(key)?.cluster.uid;
    if (former !== undefined && former !== uid) {
      await this.#release(key);
      // The objects may have changed in the meantime.
      return MIN_PAUSE_MS;
    }
    if (objects === undefined) {
      await this.#cleanUp(key);
      return undefined;
    }
    const { cluster } = this.#managed.get(key) ?? this.#manage(key, objects);
    const observe = metrics.planSeconds.startTimer();
    const againAtMs = await cluster.reconcile(objects, (plural, version) => caches.hasSeen(plural, version));
    observe();
    return againAtMs === Infinity ? undefined : Math.max(againAtMs - wallMs(), MIN_PAUSE_MS);
  }

  /** Removes the keys of a missing cluster, and writes into the status of its DialogShards that it does not exist. */
  async #cleanUp(key: string): Promise<void> {
    const { api, caches, leads, event, wallMs } = this.#parts;
    const [namespace = '', cluster = ''] = key.split('/');
    const shards = caches.shardsOf(key).map(observeShard);
    const keys = keyIdsIn(caches.keySecretOf(key), cluster);
    const { steps } = planWithoutCluster(cluster, { shards, keys }, wallMs());
    const [failed] = await perform(steps, {
      api,
      namespace,
      leads,
      wallMs,
      cluster: { name: cluster, namespace },
      writes: { record: () => undefined },
      links: { setState: () => undefined },
      event: (step) => {
        event(step, namespace);
      },
    });
    if (failed !== undefined) throw failed.error;
  }

  async #release(key: string): Promise<void> {
    const managed = this.#managed.get(key);
    if (managed === undefined) return;
    this.#managed.delete(key);
    await managed.cluster.stop();
    this.#ports.release(managed.cluster.uid);
  }

  #manage(key: string, objects: ClusterObjects): Managed {
    const uid = objects.cluster.metadata.uid ?? '';
    const onChange = (): void => {
      this.#queue.add(key);
    };
    const runtime = { ...this.#parts, onChange, log: this.#parts.log.child({ cluster: key }) };
    const links = new PodLinks({ ...runtime, term: () => runtime.term });
    const witness = this.#newWitness(key, objects, { links, runtime });
    const leadership: ManagedClusterParts['leadership'] = () => {
      const { address, port } = this.#ports.of(uid);
      const mesh = formatHostPort(address, port);
      const namespace = this.#parts.leaseNamespace;
      const controlKeys = this.#parts.signing.publicKeys;
      return { namespace, controlKeys, term: this.#parts.term, mesh };
    };
    const cluster = new ManagedCluster(uid, { ...runtime, links, witness, leadership });
    const managed = { cluster, links, witness };
    this.#managed.set(key, managed);
    return managed;
  }

  #newWitness(
    key: string,
    objects: ClusterObjects,
    { links, runtime }: { links: PodLinks; runtime: OperatorRuntime & { onChange: () => void } },
  ): Witness {
    const { caches, leads } = this.#parts;
    const { metadata } = objects.cluster;
    const uid = metadata.uid ?? '';
    const knownEpochs = (): Record<string, number> => {
      const present = caches.objectsOf(key) ?? objects;
      const reports = present.pods.map((pod) => links.view(pod.metadata.uid ?? '')?.report?.granted ?? {});
      return Object.fromEntries(highestEpochs([present.cluster.status?.roster?.floor ?? {}, ...reports]));
    };
    const parts = { ...runtime, cluster: metadata, member: memberId(OPERATOR_NAME, uid), leads, knownEpochs };
    return new Witness({
      ...runtime,
      open: (state, onConflict) =>
        openWitnessNode({ ...parts, bind: this.#ports.of(uid) }, state, onConflict),
    });
  }
}
