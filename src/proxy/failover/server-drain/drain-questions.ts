import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodInbox } from '../../cluster/pod-inbox.ts';
import type { DrainAnswer, ServerSelector } from '../../cluster/server-messages.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { Server } from '../../routing/targets/server.ts';
import type { Servers } from '../../routing/targets/servers.ts';

/** How long a server still drains after the last question about it, in ms: until its process has ended, or its hook has asked again. */
const DRAIN_HOLD_MS = 10_000;

export interface DrainQuestionsParts {
  readonly inbox: PodInbox;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly siteReach: SiteReach;
  readonly servers: Servers;
  readonly stalled: StalledPods;
}

/** Answers whether this pod has calls at the servers that drain requests wait for, or could still send them some. */
export class DrainQuestions {
  readonly #runtime: Runtime;
  readonly #parts: DrainQuestionsParts;
  /** Until when each server drains on request, in ms of the monotonic clock. */
  readonly #untilMs = new Map<Server, number>();

  constructor(runtime: Runtime, parts: DrainQuestionsParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    parts.inbox.on('drainQuestion', (from, { question, selectors }) => {
      parts.messenger.send(from, { kind: 'drainAnswer', question, answer: this.answer(selectors, from) });
    });
  }

  /**
   * This pod's answer to the pod `asker`, which has the drain requests. The servers begin to drain before their calls
   * are counted, so that no new call follows the answer.
   */
  answer(selectors: readonly ServerSelector[], asker: string): DrainAnswer {
    const { mesh, stalled } = this.#parts;
    const acting = mesh.ownedShards().filter((shard) => mesh.mayAct(shard));
    return {
      busy: selectors.flatMap((selector, index) => (this.#isBusy(selector, asker) ? [index] : [])),
      shards: acting,
      isUnconfirmed: stalled.areCallsUnconfirmed,
    };
  }

  #isBusy(selector: ServerSelector, asker: string): boolean {
    const selected = this.#parts.servers.select(selector, asker);
    if (selector.drains) for (const server of selected) this.#drain(server);
    // If no server of the target is selected, the operator has not seen the server's pod terminate yet.
    if (this.#parts.servers.hasTarget(selector.target) && selected.length === 0)
      return this.#parts.siteReach.isNear(asker);
    return selected.some((server) => server.ownCalls > 0 || server.mayGetCalls);
  }

  #drain(server: Server): void {
    const isNew = !this.#untilMs.has(server);
    this.#untilMs.set(server, this.#runtime.monotonicMs() + DRAIN_HOLD_MS);
    if (!isNew) return;
    this.#parts.servers.setRequested(server, true);
    this.#endDrain(server);
  }

  #endDrain(server: Server): void {
    const leftMs = (this.#untilMs.get(server) ?? 0) - this.#runtime.monotonicMs();
    if (leftMs > 0) {
      this.#runtime.wheel.set(leftMs, this.#endDrain.bind(this, server));
      return;
    }
    this.#untilMs.delete(server);
    this.#parts.servers.setRequested(server, false);
  }
}
