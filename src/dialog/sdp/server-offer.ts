import { asOffer, audioStreamOf, withAudioFormats } from '../../sip/index.ts';
import { replacementAt } from '../record/either-leg.ts';
import { asWantedBy } from './holds.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../record/record.ts';

/**
 * Matches SDP with SRTP, DTLS or ICE. Such media cannot move: a new server lacks the old one's counters and handshakes.
 */
const BOUND_TO_SERVER = /^a=(?:crypto|fingerprint|ice-ufrag):/m;

/** The offer for the next endpoint of a leg: what the present one has got last, with all codecs. Undefined if the media cannot move. */
export function offerForNewServer(record: DialogRecord, leg: LegIndex): string | undefined {
  if (!canMediaMove(record, leg)) return undefined;
  const { sdpSent } = record.legs[leg];
  const formats = replacementAt(record, leg)?.otherFormats?.received ?? '';
  return asOffer(withAudioFormats(asWantedBy(record, otherLeg(leg), sdpSent), formats));
}

/** Whether the media of a leg can move to another endpoint. */
export function canMediaMove(record: DialogRecord, leg: LegIndex): boolean {
  const { sdpReceived, sdpSent } = record.legs[leg];
  return sdpSent !== '' && isUsableAnswer(record, sdpReceived);
}

/** Whether an endpoint can be connected to a server that has this description. */
export function isUsableAnswer({ media }: DialogRecord, sdp: string): boolean {
  return audioStreamOf(sdp).codecs.length > 0 && (media !== undefined || !BOUND_TO_SERVER.test(sdp));
}
