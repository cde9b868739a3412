import { hasOperator } from '../../../src/proxy/failover/handover/has-operator.ts';
import type { OrderRequest } from '../../../src/schema/reports/orders.ts';
import { CallWorld, type Layout } from './call-world.ts';

const WATCH_MS = 250;

/** A shard that has changed its owner. */
export interface OwnerChange {
  shard: string;
  from: string;
  to: string;
  atMs: number;
}

/** Pods that steer themselves, as in static mode. Their files of orders outlive their processes. */
export class SteeredWorld {
  readonly calls: CallWorld;
  /** Tests may empty it. */
  changes: OwnerChange[] = [];
  /** Pods that say that they are not ready. */
  readonly unready: Set<string> = new Set();
  readonly files: Map<string, Uint8Array> = new Map();
  readonly readiness: Map<string, { cordon: string | undefined; siteDrain: string | undefined }> = new Map();
  /** Pods whose operator is paused. */
  readonly paused: Set<string> = new Set();
  readonly #owners = new Map<string, string>();

  constructor(calls: CallWorld) {
    this.calls = calls;
  }

  /** Resolves when every pod has its two shards. */
  static async start({
    seed = 1,
    pods = 3,
    settings = {},
    layout = {} as Layout,
  } = {}): Promise<SteeredWorld> {
    const run = new SteeredWorld(new CallWorld(seed, pods, settings, layout));
    for (const pod of run.calls.pods) await run.steer(pod);
    await run.run(6_000);
    run.changes = [];
    return run;
  }

  /** How many shards each pod acts for. */
  get shares(): number[] {
    const { pods, world } = this.calls;
    return pods.map((pod) => world.shards.filter((shard) => world.actor(shard) === pod).length);
  }

  async restart(pod: string): Promise<void> {
    this.calls.world.node(pod).start();
    await this.steer(pod);
  }

  /** Starts the loops of a new process. */
  async steer(pod: string): Promise<void> {
    const { readiness } = this.calls.proxy(pod);
    this.readiness.set(pod, readiness);
    const reports = { unreadyReason: () => (this.unready.has(pod) ? 'no certificate' : '') };
    const store = {
      read: () => Promise.resolve(this.files.get(pod)),
      write: (bytes: Uint8Array) => Promise.resolve(void this.files.set(pod, bytes)),
    };
    await this.calls
      .proxy(pod)
      .pod.startSteering({ readiness, reports, store, isPaused: () => this.paused.has(pod) });
  }

  /** Kills a pod, and starts it again when the others have its shards. */
  async crash(pod: string): Promise<void> {
    this.calls.world.node(pod).crash();
    await this.run(2_000);
    await this.restart(pod);
    this.changes = [];
  }

  /** Resolves when a pod that has got SIGTERM may exit. */
  async drain(pod: string): Promise<void> {
    const { config, leave } = this.calls.proxy(pod).pod;
    await leave(hasOperator(config) ? () => [] : undefined);
  }

  /** Stops a pod as SIGTERM does. */
  async stop(pod: string): Promise<void> {
    const drain = { isDone: false };
    void this.drain(pod).then(() => (drain.isDone = true));
    while (!drain.isDone) await this.run(WATCH_MS);
    this.calls.world.node(pod).crash();
  }

  /** Gives an order to a pod. */
  order(pod: string, request: Partial<OrderRequest>): Promise<object> {
    return this.calls.proxy(pod).pod.desk.take(JSON.stringify(request), '127.0.0.1');
  }

  async run(forMs: number): Promise<void> {
    const { world } = this.calls;
    for (let leftMs = forMs; leftMs > 0; leftMs -= WATCH_MS) {
      await this.calls.run(Math.min(leftMs, WATCH_MS));
      for (const shard of world.shards) {
        const from = this.#owners.get(shard);
        const to = world.actor(shard);
        if (to === undefined || to === from) continue;
        this.#owners.set(shard, to);
        if (from !== undefined) this.changes.push({ shard, from, to, atMs: world.nowMs });
      }
    }
  }
}
