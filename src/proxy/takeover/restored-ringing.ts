import type { TakenOver } from '../../mesh/protocol/index.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { decodeRingingCall, RINGING_KEY_PREFIX, type RingingCall } from '../calls/ringing-call.ts';
import type { InboundLayer } from '../inbound/layer.ts';
import { flowTo } from '../transport/flow.ts';

/**
 * Ends the calls that rang when all pods died (protocol §6). The disk may have missed their answer, so the callee is not called again.
 * A CANCEL and a 503 do nothing to a call that was answered.
 */
export class RestoredRinging {
  readonly #runtime: Runtime;
  readonly #parts: InboundLayer;
  /** When the last call that waits for its turn is due, in ms. */
  #lastDueMs = 0;

  constructor(runtime: Runtime, parts: InboundLayer) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Ends the ringing calls among records from disk, at the pace of re-homing for one address. */
  takenOver({ records, restored }: TakenOver): void {
    if (restored !== true) return;
    const keys = new Set(records.map(({ key }) => key));
    const nowMs = this.#runtime.monotonicMs();
    const gapMs = 1000 / this.#parts.rehoming.pace.perPeer.legsPerSecond;
    for (const { bytes, doubtful, key } of records) {
      const call = doubtful && key.startsWith(RINGING_KEY_PREFIX) ? decodeRingingCall(bytes) : undefined;
      if (call === undefined || keys.has(call.record.id)) continue;
      this.#lastDueMs = Math.max(nowMs, this.#lastDueMs + gapMs);
      this.#runtime.wheel.set(this.#lastDueMs - nowMs, () => {
        this.#end(call);
      });
    }
  }

  #end(call: RingingCall): void {
    const { cdrs, media, responder, transactions } = this.#parts;
    const { caller, record } = call;
    const [cancel, invite] = [parseMessage(call.cancel), parseMessage(call.invite)];
    if (!(invite instanceof SipMessage)) return;
    if (cancel instanceof SipMessage) {
      const { branch = '', text } = cancel;
      const ignore = (): void => undefined;
      const request = { text, method: 'CANCEL', branch, flow: flowTo(record.legs[1]) };
      transactions.openClient(request, { response: ignore, failed: ignore });
    }
    const [{ site }] = record.legs;
    const server = transactions.openServer(invite, site === '' ? caller : { ...caller, site });
    if (server) responder.respond(server, 503);
    media.end(record);
    this.#runtime.metrics.callsLost.inc({ reason: 'ringing' });
    cdrs.unanswered(record, { status: 503, cause: 'lost' });
  }
}
