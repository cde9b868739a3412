import { setImmediate } from 'node:timers/promises';
import { sumOf } from '../common/sum.ts';
import { WorkQueue } from '../kube/work-queue.ts';
import type { ObservedOperator } from '../reconcile/views/observed.ts';
import { planAsFollower } from '../reconcile/network/service-endpoints.ts';
import type { StepOf } from '../reconcile/step.ts';
import type { Caches } from './caches.ts';
import { linkedPods, PodLinks } from './links/pod-links.ts';
import type { SigningKeys } from './links/signing-keys.ts';
import { observe } from './observe.ts';
import type { OperatorRuntime } from './runtime.ts';
import { currentKeys } from './site-secret.ts';
import { setPodReady } from './steps/pod-ready.ts';

/** Number of clusters that are examined in parallel; a node may have had pods of many. */
const WORKERS = 8;
/** A pod answers a poll at once when another one dies or returns, so the polls can be long. */
const POLL_SECONDS = 30;
/** Pauses before the signing keys are read: until the leader has created them, and afterwards. */
const KEYS_PAUSE_MS = { missing: 1000, known: 60_000 } as const;

/** A placeholder for the operator in the observed state. The plan of a follower does not read it. */
const NO_LEADER: ObservedOperator = {
  namespace: '',
  controlKeys: [],
  member: '',
  mesh: '',
  term: 0,
  vote: undefined,
};

export interface FollowerParts extends OperatorRuntime {
  readonly caches: Caches;
  readonly signing: SigningKeys;
}

/**
 * The work of an operator while it is not the leader: it reads the reports of all pods, and keeps dead pods out of their Services. So new
 * calls need not wait for the Lease of a leader that died with the same node. It sends nothing to pods.
 */
export class Follower {
  readonly #parts: FollowerParts;
  readonly #queue: WorkQueue;
  readonly #links = new Map<string, PodLinks>();
  #isStopped = false;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
    this.#queue = new WorkQueue({
      clock: parts.clock,
      workers: WORKERS,
      work: (key) => this.#examine(key),
      onFailure: (cluster, error) => {
        parts.log.warn('updating the endpoints of a cluster failed; retrying', {
          code: 'STEP_FAILED',
          cluster,
          error: String(error),
        });
      },
    });
  }

  start(): void {
    this.#readKeysAfter(KEYS_PAUSE_MS.missing);
  }

  /** Resolves when all work in progress has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#parts.caches.onChange = undefined;
    await this.#queue.stop();
    for (const links of this.#links.values()) links.stop();
  }

  /**
   * Asks all ready pods for a report now, since a long poll notices a failure late. Resolves to the number of pods that
   * do not answer.
   */
  async tryPods(): Promise<number> {
    if (this.#links.size === 0) return Infinity;
    const missed = await Promise.all([...this.#links.values()].map((links) => links.tryReady()));
    return sumOf(missed, (count) => count);
  }

  #readKeysAfter(pauseMs: number): void {
    this.#parts.clock.after(pauseMs, () => {
      if (!this.#isStopped) void this.#readKeys();
    });
  }

  async #readKeys(): Promise<void> {
    const { caches, log, signing } = this.#parts;
    await signing.read().catch((error: unknown) => {
      log.debug('reading the signing keys failed; retrying', { error: String(error) });
    });
    if (this.#isStopped) return;
    const areKnown = signing.publicKeys.length > 0;
    this.#readKeysAfter(areKnown ? KEYS_PAUSE_MS.known : KEYS_PAUSE_MS.missing);
    if (!areKnown || caches.onChange !== undefined) return;
    caches.onChange = (key) => {
      this.#queue.add(key);
    };
    for (const key of caches.keys()) this.#queue.add(key);
  }

  /**
   * Updates the readiness of one cluster's pods. Resolves to the number of milliseconds after which that must be done
   * again even without a change.
   */
  async #examine(key: string): Promise<number | undefined> {
    // The caches are consistent only between turns of the event loop.
    await setImmediate();
    const { caches, wallMs } = this.#parts;
    const objects = caches.objectsOf(key);
    if (objects === undefined) {
      this.#links.get(key)?.stop();
      this.#links.delete(key);
      return undefined;
    }
    const { namespace = '' } = objects.cluster.metadata;
    const links = this.#links.get(key) ?? this.#newLinks(key);
    links.setPods(linkedPods(objects.pods), currentKeys(objects, 'mesh'));
    const observed = observe(objects, (uid) => links.view(uid), NO_LEADER);
    const { steps, againAtMs } = planAsFollower(observed, wallMs());
    for (const step of steps) if (step.type === 'setPodReady') await this.#perform(step, key, namespace);
    return againAtMs === Infinity ? undefined : Math.max(0, againAtMs - wallMs());
  }

  async #perform(step: StepOf<'setPodReady'>, cluster: string, namespace: string): Promise<void> {
    const { api, event, log, metrics, wallMs } = this.#parts;
    const onWritten = (written: StepOf<'event'>): void => {
      event(written, namespace);
      metrics.steps.inc({ type: step.type, outcome: 'done' });
      log.info(step.reason, { cluster, step: step.type, name: step.name });
    };
    // The step reads the pod first, so it may be repeated while the cache lags behind.
    const writes = { record: (): void => undefined };
    await setPodReady({ api, namespace, wallMs, writes, event: onWritten }, step);
  }

  #newLinks(key: string): PodLinks {
    const links = new PodLinks({
      ...this.#parts,
      term: () => NO_LEADER.term,
      pollSeconds: POLL_SECONDS,
      onChange: () => {
        this.#queue.add(key);
      },
      log: this.#parts.log.child({ cluster: key }),
    });
    this.#links.set(key, links);
    return links;
  }
}
