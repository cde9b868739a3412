import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import { writeOptions } from '../transactions/options-request.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { Listeners } from '../transport/listeners.ts';
import type { Binding } from './binding.ts';
import type { Registrations } from './registrations.ts';

/** How long requests wait for a phone whose flow has ended, in ms. */
export const PHONE_WAIT_MS = 10_000;

/** Dependencies of `FlowProbes`. */
export interface FlowProbeParts {
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly registrations: Registrations;
  readonly transactions: Transactions;
}

/**
 * Tries whether a phone that registered over UDP at a pod that has died can be reached from here: a NAT or firewall may let
 * in only that pod. If the phone answers, its flow is this pod's.
 */
export class FlowProbes {
  readonly #runtime: Runtime;
  readonly #parts: FlowProbeParts;
  /** Ids of the bindings that were probed in the last 10 s. */
  readonly #probed = new Set<string>();

  constructor(runtime: Runtime, parts: FlowProbeParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Sends an OPTIONS to a phone that a request waits for, unless it has got one already. */
  start(lost: Binding | undefined): void {
    if (lost?.flow.transport !== 'UDP' || this.#probed.has(lost.id)) return;
    const { contact, id, version } = lost;
    const { listeners, mesh, registrations, transactions } = this.#parts;
    const flow = { ...lost.flow, listener: listeners.nameOf(lost.flow.listener) };
    const hop = listeners.newHop(flow.listener, flow.transport);
    if (!hop) return;
    this.#probed.add(id);
    const text = writeOptions(contact, hop, this.#runtime.random);
    const probe = transactions.openClient(
      { text, method: 'OPTIONS', branch: hop.branch, flow },
      {
        response: () => {
          const known = registrations.get(id);
          if (known?.version === version) registrations.save({ ...known, flow, pod: mesh.pod });
        },
        failed: () => undefined,
      },
    );
    this.#runtime.wheel.set(PHONE_WAIT_MS, () => {
      this.#probed.delete(id);
      transactions.giveUp(probe);
    });
  }
}
