import { BoundedMap } from '../../common/bounded-map.ts';
import { withTransfersAllowed } from '../../dialog/messages/allow.ts';
import type { LegIndex } from '../../dialog/record/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { KnownTargets } from '../transport/known-targets.ts';
import type { Call } from './call.ts';
import { TIMER_C_MS } from './ringing/outgoing-invite.ts';

/** Maximum memory for calls that have ended, in bytes. */
const MAX_BYTES = 8 * 1024 * 1024;

/**
 * Calls that an endpoint has ended after a REFER. The other endpoint still reports how the transfer goes: its NOTIFYs
 * belong to the same dialog, which outlives the BYE (RFC 3261 §15, RFC 5589 §6.1). These calls are not replicated.
 */
export class TransferredCalls {
  readonly #runtime: Runtime;
  readonly #calls = new BoundedMap<string, { call: Call; bytes: number }>({
    bytes: { max: MAX_BYTES, of: ({ bytes }) => bytes },
  });

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /**
   * Keeps a call that has ended before its transfer, for as long as the transfer may ring. The oldest calls make room
   * for it.
   */
  add(call: Call): void {
    const { id, refers } = call.record;
    if (refers.every(({ isOver }) => isOver)) return;
    this.#calls.set(id, { call, bytes: call.bytes });
    this.#runtime.wheel.set(TIMER_C_MS, () => {
      this.#calls.delete(id);
    });
  }

  /** The ended call with this id, if the request is a NOTIFY, which may report on its transfer. */
  find({ method }: SipMessage, id: string): Call | undefined {
    return method === 'NOTIFY' ? this.#calls.get(id)?.call : undefined;
  }
}

/** A call's record and servers. `servers` is missing for a dialog that is no longer a call. */
type CallEnds = Pick<Call, 'record'> & Partial<Pick<Call, 'servers'>>;

/**
 * Whether the pod carries out the REFERs of a leg's endpoint. The endpoint need not be a server that this pod knows.
 */
export function handlesTransfers(
  targets: KnownTargets,
  { record, servers }: CallEnds,
  leg: LegIndex,
): boolean {
  const { firstPeer, peer, site, target } = record.legs[leg];
  // A leg without a target is looked up by its address, since a pod assigns no target to an address that it does not
  // reach.
  if (target === '') return targets.handlesTransfersAt(site, (firstPeer ?? peer).address);
  return (targets.named(target) ?? servers?.[leg]?.settings)?.transfers === 'Handle';
}

/**
 * Returns a message for the endpoint of a leg, with REFER in Allow and `replaces` in Supported if the pod would carry
 * out that endpoint's transfers.
 */
export function allowingTransfers(targets: KnownTargets, call: CallEnds, to: LegIndex, text: string): string {
  return handlesTransfers(targets, call, to) ? withTransfersAllowed(text) : text;
}
