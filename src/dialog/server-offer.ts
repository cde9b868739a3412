import { asOffer, audioStreamOf, withAudioFormats } from '../sip/index.ts';
import { replacementAt } from './either-leg.ts';
import { asWantedBy } from './holds.ts';
import { otherLeg, type DialogRecord, type LegIndex } from './record.ts';

/** SRTP, DTLS and ICE: a new server has neither the packet counters nor the handshakes of the old one. */
const BOUND_TO_SERVER = /^a=(?:crypto|fingerprint|ice-ufrag):/m;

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
