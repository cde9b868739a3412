import { takeCSeq } from '../../../dialog/messages/epoch-cseq.ts';
import { buildLegRequest } from '../../../dialog/messages/local-request.ts';
import type { EditableRecord } from '../../../dialog/record/record.ts';
import { formatRAck, H, type HeaderLine, type SipMessage } from '../../../sip/index.ts';
import type { Call } from '../../calls/call.ts';
import type { CallWriter } from '../../calls/call-writer.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { Listeners } from '../../transport/listeners.ts';

export interface OwnPracksParts {
  readonly listeners: Listeners;
  readonly legService: LegService;
  readonly writer: CallWriter;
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
    const { listeners, legService, writer } = this.#parts;
    const [, { listener, remoteTag, transport }] = call.record.legs;
    const hop = listeners.newHop(listener, transport);
    if (!hop) return;
    const extraHeaders = [rack, ...(credentials ?? [])];
    const write = (record: EditableRecord): string =>
      buildLegRequest(record, 1, {
        method: 'PRACK',
        hop,
        cseq: takeCSeq(record.legs[1], record.epoch),
        extraHeaders,
      });
    const request = { method: 'PRACK', text: writer.edit(call, write), branch: hop.branch, isPrivate: true };
    legService.open(call, 1, request, {
      response: (_response, _flow, given) => {
        if (given && !credentials && call.record.legs[1].remoteTag === remoteTag)
          this.#send(call, rack, given);
      },
      failed: () => undefined,
    });
  }
}
