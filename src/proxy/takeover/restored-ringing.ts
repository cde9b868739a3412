import type { TakenOver } from '../../mesh/protocol/index.ts';
import { parseMessage, SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { peersOf, type Turn } from '../calls/pacer.ts';
import { decodeRingingCall, RINGING_KEY_PREFIX, type RingingCall } from '../calls/ringing-call.ts';
import { flowTo } from '../transport/flow.ts';
import type { Features } from './features.ts';

/**
 * Ends the calls that rang when all pods died (protocol §6). The disk may have missed their answer, so the callee is not called again.
 * A CANCEL and a 503 do nothing to a call that was answered.
 */
export class RestoredRinging {
  readonly #runtime: Runtime;
  readonly #parts: Features;

  constructor(runtime: Runtime, parts: Features) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Ends the ringing calls among records from disk. */
  takenOver({ records, restored }: TakenOver): void {
    if (restored !== true) return;
    const keys = new Set(records.map(({ key }) => key));
    for (const { bytes, doubtful, key } of records) {
      const call = doubtful && key.startsWith(RINGING_KEY_PREFIX) ? decodeRingingCall(bytes) : undefined;
      if (call === undefined || keys.has(call.record.id)) continue;
      const run = (): Turn => {
        this.#end(call);
        return 'sent';
      };
      this.#parts.pacer.add({ priority: 'call', peers: peersOf(call.record, [1]), run });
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
