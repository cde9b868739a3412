import { statusOfWait } from '../../dialog/in-dialog-check.ts';
import type { DialogRecord, Leg } from '../../dialog/record.ts';
import { forgetLeg, formerLegOf, formerLegsOf } from '../../replacement/steps.ts';
import { formatReason, type SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';
import type { ByeOptions } from '../calls/owed-byes.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';

/** Tells a server that the caller has not hung up (RFC 3326). */
const GOES_ON = formatReason({ protocol: 'SIP', cause: 200, text: 'Call continues at another server' });

/** The dialogs with servers that calls no longer use. Each stays in its record until its BYE is over, so that a new owner repeats that. */
export class FormerLegs {
  readonly #parts: RehomingLayer;

  constructor(parts: RehomingLayer) {
    this.#parts = parts;
  }

  /** Sends a BYE to each server that is due for one. */
  end(call: Call): void {
    for (const leg of call.record.replacement?.leaving ?? []) {
      this.#hangUp(call.record, leg, { reason: GOES_ON, settled: this.#forget.bind(this, call, leg) });
    }
  }

  /** A call has ended, maybe before its former servers had their BYE. */
  callEnded(record: DialogRecord): void {
    if (!record.replacement) return;
    for (const leg of formerLegsOf(record.replacement)) this.#hangUp(record, leg, {});
  }

  /** Another pod has ended a call. If it has missed a replacement, its BYE has gone to the old server. */
  endedElsewhere({ phase, record }: Call): void {
    if (phase.name !== 'up' || (record.replacement?.formerServers.length ?? 0) === 0) return;
    this.#parts.requests.hangUp(record, 1);
    this.callEnded(record);
  }

  /** The status for a request that belongs to neither leg of a call. The BYE of a replaced server ends only its own dialog. */
  answer(call: Call, request: SipMessage): number {
    const leg = formerLegOf(call.record, request);
    if (leg && request.method === 'BYE') {
      this.#forget(call, leg);
      return 200;
    }
    const mayReturn = leg !== undefined && leg === call.record.replacement?.switched?.former?.leg;
    return mayReturn ? statusOfWait(request) : 481;
  }

  #hangUp(record: DialogRecord, leg: Leg, options: ByeOptions): void {
    this.#parts.requests.hangUp({ ...record, legs: [record.legs[0], leg] }, 1, options);
  }

  #forget(call: Call, leg: Leg): void {
    if (call.phase.name !== 'up') return;
    this.#parts.writer.change(call, (record) => {
      forgetLeg(record, leg);
    });
  }
}
