// The offers and answers that the other endpoint sends after an agent has had its only one: which offers the pod
// refuses, and how an exchange that it has completed by itself changes the record.

import {
  agreedCodec,
  asOffer,
  audioStreamOf,
  buildResponse,
  flat,
  H,
  parseMessage,
  SipMessage,
  type HeaderLine,
} from '../../sip/index.ts';
import { contactUri } from '../addresses/contact-uri.ts';
import type { LegHop } from '../addresses/hop.ts';
import { makesOffer } from '../messages/in-dialog-check.ts';
import { forwardResponse } from '../messages/forward-response.ts';
import { noteSender } from '../record/last-alive.ts';
import { findOpen } from '../record/open-request.ts';
import { otherLeg, type DialogRecord, type EditableRecord, type LegIndex } from '../record/record.ts';
import { descriptionFor } from '../sdp/continued-session.ts';
import { noteHoldInAnswer, noteHoldInOffer } from '../sdp/holds.ts';
import { noteFormats } from '../sdp/offered-formats.ts';
import { noteGrantedTimer } from '../session-timer.ts';
import { codecOfAgent } from './relayed-descriptions.ts';
import { audioOf, directionIn, typeOf, withDirection, withStreamsOf } from './streams.ts';

/** A description of the endpoint of leg `from`, and the relay's version of it. */
export interface Relayed {
  readonly from: LegIndex;
  readonly original: string;
  readonly relayed: string;
}

/** Why the pod refuses an offer without asking the relay; undefined if it does not. */
export function flawOfOffer({ legs }: DialogRecord, from: LegIndex, offer: string): string | undefined {
  if (!audioOf(offer)) return 'it has no audio';
  return isEncrypted(legs[from].sdpSent) && !isEncrypted(offer) ? 'it would end the encryption' : undefined;
}

function isEncrypted(sdp: string): boolean {
  const { protocol = '', text = '' } = audioOf(sdp) ?? {};
  return protocol.includes('SAVP') || text.includes('\na=crypto:');
}

/** Whether the relay has connected the agent's codec, under the number that the agent knows, with a codec of the offer. */
export function connectsCodecs(
  record: DialogRecord,
  { from, original, relayed }: Relayed,
  answer: string,
): boolean {
  const codec = codecOfAgent(record, otherLeg(from));
  const isKept = typeOf(relayed, codec) === typeOf(record.legs[otherLeg(from)].sdpOriginal, codec);
  return isKept && agreedCodec(audioStreamOf(original), audioStreamOf(answer)) !== '';
}

/** The session in force as the answer to an offer, or as an offer if that is ''. */
export function presentSession({ legs }: DialogRecord, from: LegIndex, offer: string): string {
  const { sdpSent } = legs[from];
  const [own, offered] = [directionIn(legs[otherLeg(from)].sdpOriginal), directionIn(offer)];
  const direction = { sends: own.sends && offered.receives, receives: own.receives && offered.sends };
  return withDirection(offer === '' ? asOffer(sdpSent) : withStreamsOf(sdpSent, offer), direction);
}

/** Stores an offer that the pod accepts. The agent's leg keeps what the agent has really got. */
export function noteOffer(record: EditableRecord, offer: Relayed): void {
  noteHoldInOffer(record, offer.from, offer.relayed);
  noteDescription(record, offer);
}

/** Stores the answer to an offer that the pod has made in a response. */
export function noteAnswer(record: EditableRecord, answer: Relayed): void {
  noteHoldInAnswer(record, answer.from, record.legs[answer.from].sdpSent, answer.relayed);
  noteDescription(record, answer);
}

function noteDescription(record: EditableRecord, { from, original, relayed }: Relayed): void {
  record.legs[from].sdpOriginal = flat(original);
  record.legs[from].sdpReceived = flat(relayed);
  noteFormats(record, from);
}

/** A request that the pod accepts in an agent's place. */
export interface Acceptance {
  readonly from: LegIndex;
  readonly request: SipMessage;
  /** The body of the 200, whatever its origin and version; '' for none. */
  readonly sdp: string;
  readonly hop: LegHop;
  readonly nowMs: number;
}

/** Writes the 200 to an INVITE, UPDATE or PRACK as if the agent had sent it, and applies it to the record. */
export function accept(record: EditableRecord, { from, hop, nowMs, request, sdp }: Acceptance): string {
  const [leg, agent] = [record.legs[from], record.legs[otherLeg(from)]];
  if (sdp !== '') {
    leg.sdpSent = agent.sdpReceived = flat(descriptionFor(record, from, sdp));
    leg.isOfferDue = false;
  }
  const body = { type: 'application/sdp', text: sdp && leg.sdpSent };
  const headers: HeaderLine[] = makesOffer(request)
    ? [[H.Contact, `<${agent.remoteTarget}>${agent.contactParams}`]]
    : [];
  if (makesOffer(request) && agent.supported !== '') headers.push([H.Supported, agent.supported]);
  const own = buildResponse(request, 200, { body, headers });
  const response = parseMessage(own);
  if (!makesOffer(request) || !(response instanceof SipMessage)) return own;
  const text = forwardResponse(record, otherLeg(from), { request, response, vias: request.vias }, hop);
  leg.remoteTarget = contactUri(request, leg.remoteTarget);
  noteGrantedTimer(leg, request, nowMs);
  noteSender(leg, nowMs);
  const open = findOpen(record, from, 'INVITE', request.cseq);
  // An offer in the 200 is not stored as a late offer, since the agent does not wait for its answer.
  if (open) Object.assign(open, { answer: flat(text), lateOffer: false, offer: '', settled: true });
  else forgetRequest(record, from, request);
  return text;
}

/** Removes a request that the pod has finished from the open ones. No SDP version is used up, since the agent never got it. */
export function forgetRequest(record: EditableRecord, from: LegIndex, { cseq }: SipMessage): void {
  record.open = record.open.filter((open) => open.from !== from || open.cseqIn !== cseq);
}
