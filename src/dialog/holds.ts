import { directionOf, withoutHold } from '../sip/index.ts';
import type { DialogRecord, EditableRecord, LegIndex } from './record.ts';

const HOLDS = ['callerHolds', 'calleeHolds'] as const;

/** Whether the endpoint of a leg has put the call on hold. */
export function isHeldBy(record: DialogRecord, leg: LegIndex): boolean {
  return record[HOLDS[leg]];
}

/** A description of an endpoint without the hold that it has only agreed to: that was the old server's. */
export function asWantedBy(record: DialogRecord, leg: LegIndex, sdp: string): string {
  return record[HOLDS[leg]] || directionOf(sdp) === 'sendrecv' ? sdp : withoutHold(sdp);
}

/** Notes whether an accepted offer of an endpoint holds the call. One that repeats its last direction only refreshes the session. */
export function noteHoldInOffer(record: EditableRecord, leg: LegIndex, offer: string): void {
  const direction = directionOf(offer);
  if (direction === 'sendrecv') record[HOLDS[leg]] = false;
  else record[HOLDS[leg]] ||= direction !== directionOf(record.legs[leg].sdpReceived);
}

/** An endpoint may also hold and resume in its answer, after an INVITE without an offer. Only an unrestricted offer leaves it the choice. */
export function noteHoldInAnswer(record: EditableRecord, leg: LegIndex, offer: string, answer: string): void {
  if (directionOf(offer) === 'sendrecv') record[HOLDS[leg]] = directionOf(answer) !== 'sendrecv';
}
