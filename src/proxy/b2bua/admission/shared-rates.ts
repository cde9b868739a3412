import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import type { CallMeter } from '../../routing/routes/call-meter.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';

/** After a call that was announced at once, further ones are collected for this long, in ms. */
const COLLECT_MS = 20;

export interface SharedRatesParts {
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly messenger: PodMessenger;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
}

/**
 * Enforces `clusterCallsPerSecond`. Each pod has the whole rate, and deducts the calls of all pods from it. If pods
 * take calls before they hear of each other's, the excess becomes a debt, so that the average holds.
 */
export class SharedRates {
  readonly #messenger: PodMessenger;
  readonly #announcements: RepeatedTask;
  /** The calls that the other pods do not know yet, by target. */
  readonly #unsent = new Map<string, number>();
  #isCollecting = false;

  constructor({ inbox, mesh, monotonicMs, messenger, routes, runtime }: SharedRatesParts) {
    this.#messenger = messenger;
    this.#announcements = new RepeatedTask(runtime.wheel, COLLECT_MS, this.#announce.bind(this));
    inbox.on('rateUsed', (_pod, { counts }) => {
      const otherPods = mesh.alivePods().length;
      for (const { calls, key } of counts) routes.meterOf(key)?.deduct(calls, otherPods, monotonicMs());
    });
  }

  /** A meter has counted a call of this pod. */
  note({ hasClusterRate, key = '' }: CallMeter): void {
    if (!hasClusterRate) return;
    this.#unsent.set(key, (this.#unsent.get(key) ?? 0) + 1);
    if (this.#isCollecting) return;
    this.#announce();
    this.#announcements.wake();
  }

  /** Tells the other pods about the calls that they do not know yet. Returns whether there were any. */
  #announce(): boolean {
    const counts = [...this.#unsent].map(([key, calls]) => ({ key, calls }));
    this.#unsent.clear();
    this.#isCollecting = counts.length > 0;
    if (this.#isCollecting) this.#messenger.broadcast({ kind: 'rateUsed', counts });
    return this.#isCollecting;
  }
}
