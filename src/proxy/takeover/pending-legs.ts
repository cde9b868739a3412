import type { LegIndex } from '../../dialog/record.ts';
import type { Call } from '../calls/call.ts';
import { offersOf } from '../rehoming/call-offers.ts';
import type { Features } from './features.ts';

/** The legs that this pod has yet to re-home. Until it has, their endpoints send to a former owner, which has to relay. */
export class PendingLegs {
  readonly #parts: Features;

  constructor(parts: Features) {
    this.#parts = parts;
  }

  /** Whether the endpoint of such a leg may send to `pod`. While a shard is changing its owner, its calls are unknown and the answer is yes. */
  need(pod: string): boolean {
    const { calls, mesh, shards } = this.#parts;
    if (shards.all.some((shard) => mesh.isBlocked(shard))) return true;
    for (const call of calls.values())
      if (this.#sendsTo(pod, call, 0) || this.#sendsTo(pod, call, 1)) return true;
    return false;
  }

  #sendsTo(pod: string, call: Call, leg: LegIndex): boolean {
    const { gateway, home } = call.record.legs[leg];
    if (
      gateway === pod &&
      call.phase.name === 'up' &&
      this.#parts.gateways.needsAnother(call.record.legs[leg])
    )
      return true;
    if (home.pod !== pod) return false;
    return call.phase.name === 'awaited' || offersOf(call)?.isPending(leg) === true;
  }
}
