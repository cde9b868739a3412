// What rtpengine needs to carry DTMF to and from an endpoint that takes its keys as RTP events. Whenever it converts
// anything in a call, it drops the codecs that it cannot decode, so those are kept out of its way.

import { audioOf, typeOf, withOnlyCodecs } from '../../../dialog/first-only/streams.ts';
import { otherLeg } from '../../../dialog/record/record.ts';
import {
  audioStreamOf,
  dynamicTypesOf,
  encodingsOf,
  withFormatsOf,
  withoutTypes,
} from '../../../sip/index.ts';
import type { Description, RelaySession } from './relay-engine.ts';
import { isLeft } from './rtpengine-codecs.ts';
import { profileOf } from './rtpengine-profiles.ts';

/** Lets the relay add keys to the audio for a description's author. Version 10 then encodes that audio anew, under its own SSRC. */
const INJECTING = 'inject-DTMF';
const EVENTS = 'telephone-event';
/** The codecs that every build of rtpengine decodes and encodes. */
const CONVERTIBLE = /^(?:PCM[UA]|G72[239]|GSM|opus|speex)\//i;

/** The flags for the keys and formats of one description. */
export function eventFlags(session: RelaySession, description: Description): string[] {
  const injecting = isInjecting(session, description) ? [INJECTING] : [];
  if (!needsEvents(session)) return injecting;
  const flags = description.role === 'offer' ? offerFlags : answerFlags;
  return [...injecting, ...flags(session, description)];
}

function needsEvents({ sides }: RelaySession): boolean {
  return sides.some((side) => side.needsEvents === true);
}

function isInjecting(session: RelaySession, { from, restartsStreams, sdp }: Description): boolean {
  const { sides } = session;
  if (restartsStreams === true || sides.some((side) => side.playsKeys === true)) return true;
  if (!needsEvents(session)) return false;
  // SRTP that version 10 only passes on cannot be decrypted later, once its sequence numbers have rolled over.
  const isEncrypted = sides.every((side) => profileOf(side).kind === 'SRTP');
  const other = sides[otherLeg(from)];
  return isEncrypted || (!hasEvents(sdp) && hasEvents(other.sdp) && hasEvents(other.sdpSent));
}

/** The endpoint that needs events has them even if the other one lacks them. The relay then converts them to and from tones. */
function offerFlags({ sides }: RelaySession, { from, sdp }: Description): string[] {
  if (hasEvents(sdp)) return sides[from].isFirstOnly === true ? [`codec-accept-${EVENTS}`] : [];
  return sides[otherLeg(from)].needsEvents === true ? [`codec-transcode-${EVENTS}`] : [];
}

/** An agent gets one codec, since many decode only the first. The relay converts the others. */
function answerFlags({ sides }: RelaySession, { from }: Description): string[] {
  return sides[otherLeg(from)].isFirstOnly === true ? ['single-codec'] : [];
}

/**
 * The flags of a command that precedes an answer, and has the relay take the formats which it would ignore, because its
 * version of the offer lacks them or numbers them otherwise. Empty if the answer needs no such command.
 */
export function admittingFlags(session: RelaySession, answer: Description): string[] {
  if (answer.role === 'offer' || !needsEvents(session)) return [];
  const { sdp: earlier, sdpSent } = session.sides[answer.from];
  const [formats, told] = [formatsIn(sparingCodec(session, answer)), formatsIn(sdpSent)];
  const isOffered = ([type, encoding]: [string, string]): boolean =>
    told.get(type) === encoding && (isEvents(encoding) || CONVERTIBLE.test(encoding));
  if (earlier === '' && [...formats].every(isOffered)) return [];
  const known = [...formatsIn(offerOf(session, answer)).values(), ...told.values()];
  const own = [...formats.values()].filter((each) => isEvents(each) || known.includes(each));
  const codecs = own.filter((each) => !isEvents(each));
  return [
    // Without this flag, version 12.5 gives an added codec the payload type 0.
    ...(codecs.length > 1 || !CONVERTIBLE.test(codecs[0] ?? '') ? ['reuse-codecs'] : []),
    // The relay adds no second payload type to an encoding that it has.
    ...own.filter((each, index) => own.indexOf(each) < index).map((encoding) => `codec-strip-${encoding}`),
    ...[...new Set(own)].map((encoding) => `codec-offer-${encoding}`),
  ];
}

/** The text of a description for the relay. An answer that chooses a codec which the relay may lack keeps only what needs no conversion. */
export function sparingCodec(session: RelaySession, description: Description): string {
  const { role, sdp } = description;
  if (role === 'offer' || !needsEvents(session)) return sdp;
  const offer = offerOf(session, description);
  const chosen = audioStreamOf(sdp).codecs.find((codec) => typeOf(offer, codec) !== undefined);
  if (chosen === undefined || CONVERTIBLE.test(chosen)) return sdp;
  const narrowed = withOnlyCodecs(sdp, [chosen]);
  const [audio, offered] = [audioOf(narrowed)?.text ?? '', dynamicTypesOf(audioOf(offer)?.text ?? '')];
  const renumbered = [...dynamicTypesOf(audio)].flatMap(([type, encoding]) =>
    isEvents(encoding) && offered.get(type) !== encoding ? type : [],
  );
  return narrowed.replace(audio, () => withoutTypes(audio, new Set(renumbered)));
}

/** The relay's version of an offer, with all formats of the original that no flag has removed. */
export function withDroppedCodecs(
  session: RelaySession,
  { role, sdp }: Description,
  { flags, relayed }: { flags: readonly string[]; relayed: string },
): string {
  if (role === 'answer' || !needsEvents(session)) return relayed;
  return withFormatsOf(relayed, sdp, (encoding) => isLeft(encoding, flags));
}

function offerOf({ sides }: RelaySession, { from, offer }: Description): string {
  return offer ?? sides[otherLeg(from)].sdp;
}

function formatsIn(sdp: string): Map<string, string> {
  return new Map(
    [...encodingsOf(audioOf(sdp)?.text ?? '')].map(([type, name]) => [type, name.toLowerCase()]),
  );
}

function isEvents(encoding: string): boolean {
  return encoding.startsWith(EVENTS);
}

function hasEvents(sdp: string): boolean {
  return sdp.toLowerCase().includes(EVENTS);
}
