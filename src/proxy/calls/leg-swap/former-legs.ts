import { changesOf, replacementAt, replacementOf, withLeg } from '../../../dialog/record/either-leg.ts';
import { isInDialog, statusOfWait } from '../../../dialog/messages/in-dialog-check.ts';
import type { EditableLeg, EditableRecord, Leg, LegIndex } from '../../../dialog/record/record.ts';
import { forgetLeg, formerLegsOf } from '../../../policy/replacement/steps.ts';
import { formatReason, type SipMessage } from '../../../sip/index.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { CallWriter } from '../call-writer.ts';
import type { ByeOptions } from '../ending/owed-byes.ts';
import type { LegService } from '../leg-service.ts';

/** Tells a server that the caller has not hung up (RFC 3326). */
const GOES_ON = formatReason({ protocol: 'SIP', cause: 200, text: 'Call continues at another server' });

const REFUSED = formatReason({ protocol: 'SIP', cause: 488, text: 'Transfer refused by the other party' });

export interface FormerLegsParts {
  readonly legService: LegService;
  readonly writer: CallWriter;
}

/**
 * Ends the dialogs with servers that calls no longer use. Each dialog stays in its call's record until its BYE is over,
 * so that a new owner sends the BYE again.
 */
export class FormerLegs {
  readonly #parts: FormerLegsParts;

  constructor(parts: FormerLegsParts) {
    this.#parts = parts;
  }

  /** Sends a BYE to each server that is due for one. A referrer gets its last NOTIFY first. */
  end(call: Call, index: LegIndex): void {
    this.#parts.writer.edit(call, (record) => {
      const hasFailed = record.transfer?.leg === index && record.transfer.status >= 300;
      for (const leg of replacementAt(record, index)?.leaving ?? [])
        if (record.transfer?.callId !== leg.callId)
          this.#hangUp(record, index, leg, {
            reason: hasFailed ? REFUSED : GOES_ON,
            settled: this.#forget.bind(this, call, index, leg),
          });
    });
  }

  /** A call has ended, maybe before its former servers had their BYE. */
  callEnded(record: EditableRecord): void {
    if (!record.replacement && !record.callerReplacement) return;
    for (const index of BOTH_LEGS)
      for (const leg of formerLegsOf(record, index)) this.#hangUp(record, index, leg, {});
  }

  /**
   * Another pod has ended a call. That pod may have missed a replacement and sent its BYE to the old server, so this
   * pod sends BYEs to the replaced legs.
   */
  endedElsewhere(call: Call): void {
    const { phase, record } = call;
    if (phase.name !== 'up') return;
    const changed = BOTH_LEGS.filter((leg) => changesOf(record, leg) > 0);
    for (const leg of changed) this.#parts.legService.hangUp(call, leg);
    if (changed.length > 0) this.#parts.writer.edit(call, this.callEnded.bind(this));
  }

  /** The status for a request that belongs to neither leg of a call. The BYE of a replaced server ends only its own dialog. */
  answer(call: Call, request: SipMessage): number {
    for (const index of BOTH_LEGS) {
      const leg = formerLegsOf(call.record, index).find((each) => isInDialog(request, each));
      if (!leg) continue;
      if (request.method === 'BYE') {
        this.#forget(call, index, leg);
        return 200;
      }
      if (leg === replacementAt(call.record, index)?.switched?.former?.leg) return statusOfWait(request);
    }
    return 481;
  }

  #hangUp(record: EditableRecord, index: LegIndex, leg: EditableLeg, options: ByeOptions): void {
    this.#parts.legService.hangUp(withLeg(record, index, leg), index, options);
  }

  #forget(call: Call, index: LegIndex, leg: Leg): void {
    if (call.phase.name !== 'up') return;
    this.#parts.writer.change(call, (record) => {
      forgetLeg(replacementOf(record, index), leg);
    });
  }
}
