import { asOffer, audioStreamOf, directionOf, withAudioFormats, withoutHold } from '../sip/index.ts';
import { replacementAt } from './either-leg.ts';
import { otherLeg, type DialogRecord, type EditableRecord, type LegIndex } from './record.ts';

/** SRTP, DTLS and ICE: a new server has neither the packet counters nor the handshakes of the old one. */
const BOUND_TO_SERVER = /^a=(?:crypto|fingerprint|ice-ufrag):/m;

const HOLDS = ['callerHolds', 'calleeHolds'] as const;

/** The offer for the next endpoint of a leg: what the present one has got last, with all codecs. Undefined if the media cannot move. */
export function offerForNewServer(record: DialogRecord, leg: LegIndex): string | undefined {
  if (!canMediaMove(record, leg)) return undefined;
  const { sdpSent } = record.legs[leg];
  const formats = replacementAt(record, leg)?.otherFormats?.received ?? '';
  return asOffer(withAudioFormats(asWantedBy(record, otherLeg(leg), sdpSent), formats));
}

/** Whether there is such an offer. */
export function canMediaMove(record: DialogRecord, leg: LegIndex): boolean {
  const { sdpReceived, sdpSent } = record.legs[leg];
  return sdpSent !== '' && isUsableAnswer(record, sdpReceived);
}

/** Whether an endpoint can be connected to a server that has this description. */
export function isUsableAnswer({ media }: DialogRecord, sdp: string): boolean {
  return audioStreamOf(sdp).codecs.length > 0 && (media !== undefined || !BOUND_TO_SERVER.test(sdp));
}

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
