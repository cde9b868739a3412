import { lacksFirstAck } from '../../../dialog/record/open-request.ts';
import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { Call } from '../call.ts';
import type { ServiceGaps } from '../ending/service-gaps.ts';

/**
 * A caller's BYE within this time after its ACK may mean that it did not want the answer, in ms. By then, a BYE that
 * follows at once has been sent four times.
 */
const AT_ONCE_MS = 4_000;
/** A BYE that leaves together with the ACK comes within this time, in ms, even if it or the answer is lost once. */
const WITH_ACK_MS = 800;
/** If the answer comes sooner than this after the INVITE, the INVITE cannot have been retransmitted, in ms. */
const REPEATED_MS = 400;
/** An ACK that takes longer is late, in ms. */
const LATE_ACK_MS = 1_000;
/** The INVITE may have waited this long at another pod, in ms. */
const HELD_MS = 4_000;

/**
 * The longest that a dialog lasts which its caller does not want, in ms (RFC 3261 §13.3.1.4). A caller that holds back
 * its ACK therefore gains no more than this in the CDR.
 */
export const UNWANTED_MS = 32_000;
/** A callee that gets no ACK has hung up within this time, in ms, even if its first BYEs are lost. */
const GIVEN_UP_MS = 45_000;

/**
 * Notes on a call that the caller's first ACK never came, if so. Call it as the call begins to end: after that, its
 * record no longer shows which ACK is missing.
 */
export function noteMissingAck(call: Call): void {
  if (lacksFirstAck(call.record)) call.ackDelayMs = Infinity;
}

/**
 * Until when a call whose caller has sent no ACK is safe to bill. The caller may never have got the answer, unless it has
 * hung up or responded within the call. A call that outlasts the callee's patience is real, with or without an ACK.
 */
export function acknowledgedUntilMs({ hangUp, legs: [caller] }: DialogRecord, endMs: number): number {
  if (hangUp?.by === 0) return endMs;
  return Math.max(caller.isUnconfirmed ? 0 : caller.aliveMs, endMs - GIVEN_UP_MS);
}

/**
 * Whether another pod may have given the same INVITE a final response first: one that was out of reach, or one whose 100 was lost just as
 * a load balancer turned away from it. The caller then ends the later dialog as soon as it has it (RFC 3261 §13.2.2.4), or ignores it.
 */
export function mayBeSecondAnswer(
  { ackDelayMs, answerWaitMs, isResumed, record }: Call,
  endMs: number,
  gaps: Pick<ServiceGaps, 'hasOtherPod' | 'wasPodSilent'>,
): boolean {
  const { answeredMs, createdMs, hangUp, legs } = record;
  const talkMs = endMs - answeredMs;
  const delayMs = Math.min(talkMs, ackDelayMs);
  const isLate = delayMs > LATE_ACK_MS;
  const isUnwanted = hangUp?.by === 0 ? talkMs - delayMs <= AT_ONCE_MS : isLate && ackDelayMs === Infinity;
  if (!isUnwanted) return false;
  const sentMs = answeredMs + answerWaitMs;
  const mayBeRepeat = legs[0].transport === 'UDP' && (isResumed || sentMs - createdMs >= REPEATED_MS);
  if (mayBeRepeat && endMs - sentMs <= WITH_ACK_MS && (isResumed || gaps.hasOtherPod())) return true;
  // A caller that holds back its ACK may also have had the refusal of an isolated pod.
  return isLate ? gaps.wasPodSilent(createdMs - HELD_MS) : gaps.wasPodSilent(endMs, createdMs);
}
