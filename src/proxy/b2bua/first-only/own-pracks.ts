import { formatRAck, H, type HeaderLine, type SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { LegService } from '../../calls/leg-service.ts';

export interface OwnPracksParts {
  readonly legService: LegService;
}

/** Acknowledges reliable provisional responses in the place of an agent that has called (RFC 3262 §4). */
export class OwnPracks {
  readonly #parts: OwnPracksParts;
  /** The last RSeq in each early dialog of a call, by CSeq and tag. */
  readonly #last = new WeakMap<Call, Map<string, number>>();

  constructor(parts: OwnPracksParts) {
    this.#parts = parts;
  }

  /** Sends the PRACK of a response if it needs one; false for a retransmission. The record must describe its early dialog. */
  acknowledge(call: Call, response: SipMessage): boolean {
    const { cseq, toTag } = response;
    const rseq = Number(response.get(H.RSeq));
    if (!Number.isInteger(rseq) || toTag === '') return true;
    const last = this.#last.get(call) ?? new Map<string, number>();
    const dialog = `${String(cseq)} ${toTag}`;
    if (rseq <= (last.get(dialog) ?? -1)) return false;
    this.#last.set(call, last.set(dialog, rseq));
    this.#send(call, [H.RAck, formatRAck({ rseq, cseq, method: 'INVITE' })], undefined);
    return true;
  }

  #send(call: Call, rack: HeaderLine, credentials: readonly HeaderLine[] | undefined): void {
    const [, { remoteTag }] = call.record.legs;
    const extraHeaders = [rack, ...(credentials ?? [])];
    this.#parts.legService.request(
      call,
      1,
      { method: 'PRACK', extraHeaders, isPrivate: true },
      {
        response: (_response, _flow, given) => {
          if (given && !credentials && call.record.legs[1].remoteTag === remoteTag)
            this.#send(call, rack, given);
        },
        failed: () => undefined,
      },
    );
  }
}
