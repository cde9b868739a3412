import { BoundedMap } from '../../common/bounded-map.ts';
import type { LegIndex } from '../../dialog/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from './call.ts';
import { TIMER_C_MS } from './outgoing-invite.ts';

/** Maximum memory for calls that have ended, in bytes. */
const MAX_BYTES = 8 * 1024 * 1024;

/**
 * Calls that an endpoint has ended after a REFER. The other one still reports how the transfer goes: its NOTIFYs belong to the same
 * dialog, which outlives the BYE (RFC 3261 §15, RFC 5589 §6.1). No other pod has them.
 */
export class Transfers {
  readonly #runtime: Runtime;
  readonly #calls = new BoundedMap<string, { call: Call; bytes: number }>({
    bytes: { max: MAX_BYTES, of: ({ bytes }) => bytes },
  });

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Keeps a call that has ended before its transfer, as long as that may ring. The oldest ones make room for it. */
  add(call: Call): void {
    const { id, refers } = call.record;
    if (refers.every(({ isOver }) => isOver)) return;
    this.#calls.set(id, { call, bytes: call.bytes });
    this.#runtime.wheel.set(TIMER_C_MS, () => {
      this.#calls.delete(id);
    });
  }

  /** The call that a request with this token reports to. */
  find({ method }: SipMessage, id: string): Call | undefined {
    return method === 'NOTIFY' ? this.#calls.get(id)?.call : undefined;
  }
}

/** Whether the pod carries out the REFERs of a leg's endpoint. */
export function handlesTransfers({ servers }: Call, leg: LegIndex): boolean {
  return servers[leg]?.settings?.transfers === 'Handle';
}
