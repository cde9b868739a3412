import type { Runtime } from '../base/runtime.ts';
import type { TransactionsLayer } from '../transactions/layer.ts';
import { flowOf, type Binding } from './binding.ts';
import type { PhonePings } from './phone-pings.ts';
import type { Registrations } from './registrations.ts';
import { sparePodOf } from './spare-pod.ts';

/** How long requests wait for a phone whose flow has ended, in ms. */
export const PHONE_WAIT_MS = 10_000;
/** Shortest time between two probes of one phone, in ms. */
const PAUSE_MS = 4_000;

/** Dependencies of `FlowProbes`. */
export interface FlowProbeParts extends TransactionsLayer {
  readonly pings: PhonePings;
  readonly registrations: Registrations;
}

/**
 * Tries whether a phone over UDP whose flow has ended can be reached from this pod, or from its spare pod: a NAT or firewall may let
 * in neither. The first one that the phone answers has its flow from then on.
 */
export class FlowProbes {
  readonly #runtime: Runtime;
  readonly #parts: FlowProbeParts;
  /** Ids of the bindings that were probed a moment ago. */
  readonly #probed = new Set<string>();

  constructor(runtime: Runtime, parts: FlowProbeParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Sends OPTIONS to a phone, unless it has just got them. */
  start(lost: Binding | undefined): void {
    if (lost?.flow.transport !== 'UDP' || this.#probed.has(lost.id)) return;
    const { mesh, pings, ways } = this.#parts;
    this.#probed.add(lost.id);
    this.#runtime.wheel.set(PAUSE_MS, () => this.#probed.delete(lost.id));
    const pods = [mesh.pod, sparePodOf(lost, this.#parts) ?? mesh.pod];
    for (const via of new Set(pods.filter((pod) => ways.isSameHost(lost.flow.address, lost.pod, pod))))
      pings.ping(lost.contact, { ...lost.flow, via }, (isAnswered) => {
        if (isAnswered) this.#move(lost, via);
      });
  }

  #move(lost: Binding, pod: string): void {
    const { listeners, reconnections, registrations } = this.#parts;
    const known = registrations.get(lost.id);
    // The phone may have registered again meanwhile, or answered the other pod.
    if (known?.flow !== lost.flow || known.pod === pod) return;
    const moved = { ...known, flow: { ...known.flow, listener: listeners.nameOf(known.flow.listener) }, pod };
    registrations.save(moved);
    reconnections.announce({ aor: known.aor, from: flowOf(known), to: flowOf(moved) });
  }
}
