import type { Editable } from '../../dialog/record/editable.ts';
import { emptyOpenRequest } from '../../dialog/record/empty-record.ts';
import { isBusy } from '../../dialog/record/open-request.ts';
import {
  otherLeg,
  type DialogRecord,
  type EditableRecord,
  type LegIndex,
  type OpenRequest,
} from '../../dialog/record/record.ts';
import { transactionLifeMs, type RehomePolicy } from './policy.ts';

/**
 * An exchange that a dead owner left unfinished.
 * - `answer`: a 2xx without ACK, retransmitted until the ACK arrives.
 * - `refusal`: an INVITE or UPDATE without a final response, rejected with 491 so that its sender tries again.
 * - `ack`: an INVITE that the other endpoint may have answered; its 2xx is acknowledged blindly. Either the
 *   INVITE is also a `refusal`, or the copy of the record does not have it.
 */
export interface Inherited {
  kind: 'answer' | 'refusal' | 'ack';
  open: Editable<OpenRequest>;
  /** When its message is sent next. */
  nextMs: number;
  intervalMs: number;
  untilMs: number;
  /** Until when the recipient's leg must not be re-homed. */
  holdsMs: number;
}

/** After the first retransmission of a 2xx, re-homing waits this long for the ACK (RFC 3261 §14.1). */
const ACK_WAIT_MS = 1_000;
/** Number of times that a 491 is sent over UDP. Its ACK goes to the dead pod. */
const REFUSALS = 3;

/** An ACK of an INVITE that nothing is known about is repeated for this many times T1: two more times. */
const ACKS_FOR = 3;

/** The unfinished exchanges in a confirmed record. */
export function inheritedOf(record: EditableRecord, policy: RehomePolicy, nowMs: number): Inherited[] {
  if (record.state !== 'confirmed' || !isBusy(record)) return [];
  const untilMs = nowMs + transactionLifeMs(policy);
  const start = { nextMs: nowMs, intervalMs: policy.t1Ms };
  return record.open
    .filter((open) => !open.acked)
    .flatMap((open): Inherited[] => {
      if (open.answer !== '') {
        return [{ kind: 'answer', open, ...start, untilMs, holdsMs: nowMs + ACK_WAIT_MS }];
      }
      const isReliable = record.legs[open.from].transport !== 'UDP';
      const refused = isReliable ? nowMs : nowMs + (2 ** (REFUSALS - 1) - 1) * policy.t1Ms;
      const refusal: Inherited = { kind: 'refusal', open, ...start, untilMs: refused, holdsMs: nowMs };
      if (open.method === 'UPDATE' || open.cseqOut === 0) return [refusal];
      // The endpoint may still be about to answer; an ACK before its 2xx would be ignored.
      const ackMs = nowMs + policy.t1Ms;
      return [refusal, { kind: 'ack', open, ...start, nextMs: ackMs, untilMs, holdsMs: ackMs }];
    });
}

/**
 * INVITEs of the dead owner whose 2xx may lack its ACK: the copy does not have them, or the ACK was lost.
 * An ACK that belongs to no INVITE is ignored.
 */
export function uncopiedInvites(
  record: DialogRecord,
  formerCSeqs: readonly (readonly number[])[],
  { t1Ms }: RehomePolicy,
  nowMs: number,
): Inherited[] {
  const ack = (from: LegIndex, cseqOut: number): Inherited => {
    const open = { ...emptyOpenRequest(), from, cseqOut, settled: true };
    return {
      kind: 'ack',
      open,
      nextMs: nowMs,
      intervalMs: t1Ms,
      untilMs: nowMs + ACKS_FOR * t1Ms,
      holdsMs: nowMs,
    };
  };
  return ([1, 0] as const).flatMap((from) => {
    const former = formerCSeqs[otherLeg(from)] ?? [];
    const known = former.length === 0 ? [] : record.open.filter((open) => open.from === from);
    const cseqs = new Set([...known.map(({ cseqOut }) => cseqOut), ...former]);
    // Leaves out the INVITEs whose ACK must carry an SDP answer, or has yet to come from the endpoint.
    for (const { acked, cseqOut, lateOffer } of known) if (lateOffer || !acked) cseqs.delete(cseqOut);
    return [...cseqs].filter((cseq) => cseq > 0).map((cseq) => ack(from, cseq));
  });
}

/** Whether the ACK must carry the answer to a late offer. */
export function ackNeedsAnswer(open: OpenRequest): boolean {
  return open.lateOffer && !open.settled;
}
