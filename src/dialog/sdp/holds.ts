import {
  agreedCodec,
  audioStreamOf,
  directionOf,
  nextDescription,
  parseStreams,
  withDirectionsOf,
  withoutHold,
} from '../../sip/index.ts';
import type { DialogRecord, EditableRecord, Leg, LegIndex } from '../record/record.ts';

const HOLDS = ['callerHolds', 'calleeHolds'] as const;

/** Whether the endpoint of a leg has put the call on hold. */
export function isHeldBy(record: DialogRecord, leg: LegIndex): boolean {
  return record[HOLDS[leg]];
}

/**
 * An endpoint's description with the directions that it wants. A hold that it has only accepted from the old server is
 * removed.
 */
export function asWantedBy(record: DialogRecord, leg: LegIndex, sdp: string): string {
  return record[HOLDS[leg]] || directionOf(sdp) === 'sendrecv' ? sdp : withoutHold(sdp);
}

/**
 * What stands for an endpoint's description while no media relay can translate it: the last one, with the new directions.
 * A hold or its end then takes effect at once, and the next relay gets an answer that fits its offer.
 */
export function untranslated({ sdpReceived }: Leg, sdp: string): string {
  return nextDescription(withDirectionsOf(sdpReceived || sdp, sdp), sdpReceived);
}

/** Whether the session in force is no answer to an endpoint's offer, which therefore needs a relay (RFC 3264 §6). */
export function changesStreams({ sdpOriginal, sdpSent }: Leg, offer: string): boolean {
  if (sdpOriginal === '' || sdpSent === '') return false;
  return (
    shapeOf(offer) !== shapeOf(sdpOriginal) ||
    agreedCodec(audioStreamOf(offer), audioStreamOf(sdpSent)) === ''
  );
}

function shapeOf(sdp: string): string {
  return parseStreams(sdp)
    .streams.map(({ port, protocol, text }) =>
      port === 0 ? '' : `${text.slice(0, text.indexOf(' '))} ${protocol}`,
    )
    .join();
}

/**
 * Notes whether an endpoint's accepted offer holds the call. An offer that repeats the last direction is only a
 * refresh.
 */
export function noteHoldInOffer(record: EditableRecord, leg: LegIndex, offer: string): void {
  const direction = directionOf(offer);
  if (direction === 'sendrecv') record[HOLDS[leg]] = false;
  else record[HOLDS[leg]] ||= direction !== directionOf(record.legs[leg].sdpReceived);
}

/**
 * Notes whether an endpoint's answer holds or resumes the call, as it may after an INVITE without an offer. Only the
 * answer to a sendrecv offer counts, because any other offer restricts the direction itself.
 */
export function noteHoldInAnswer(record: EditableRecord, leg: LegIndex, offer: string, answer: string): void {
  if (directionOf(offer) === 'sendrecv') record[HOLDS[leg]] = directionOf(answer) !== 'sendrecv';
}
