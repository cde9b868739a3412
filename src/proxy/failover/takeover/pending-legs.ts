import type { LegIndex } from '../../../dialog/record/record.ts';
import type { Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { GatewayPods } from '../../cluster/reach/gateway-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import { offersOf } from '../../calls/rehoming/call-offers.ts';

export interface PendingLegsParts {
  readonly calls: Calls;
  readonly gateways: GatewayPods;
  readonly mesh: MeshView;
  readonly shards: ShardTable;
}

/** The legs that this pod has yet to re-home. Until it has, their endpoints send to a former owner, which has to relay. */
export class PendingLegs {
  readonly #parts: PendingLegsParts;

  constructor(parts: PendingLegsParts) {
    this.#parts = parts;
  }

  /**
   * Whether `pod` is still needed, because the endpoint of a pending leg may send to it. While a shard is changing its
   * owner, its calls are unknown, and the answer is yes.
   */
  need(pod: string): boolean {
    const { calls, mesh, shards } = this.#parts;
    if (shards.all.some((shard) => mesh.isBlocked(shard))) return true;
    for (const call of calls.values())
      if (this.#sendsTo(pod, call, 0) || this.#sendsTo(pod, call, 1)) return true;
    return false;
  }

  #sendsTo(pod: string, call: Call, leg: LegIndex): boolean {
    const { gateway, home } = call.record.legs[leg];
    // The answer to a call that rings comes back through its gateway.
    const isOpen = call.phase.name === 'up' || call.phase.name === 'ringing';
    if (gateway === pod && isOpen && this.#parts.gateways.needsAnother(call.record.legs[leg])) return true;
    if (home.pod !== pod) return false;
    return call.phase.name === 'awaited' || offersOf(call)?.isPending(leg) === true;
  }
}
