// Updates a call's record for each request and response that the pod passes on between the endpoints: the state of
// offer and answer, remote targets, flows, and the end of the call. The result says what has to be replicated.

import type { Transport } from '../../common/transport.ts';
import { flat, H, sdpOf, type SipMessage } from '../../sip/index.ts';
import { contactUri } from '../addresses/contact-uri.ts';
import type { Editable } from './editable.ts';
import { noteFinalResponse } from '../messages/final-response.ts';
import type { Exchange } from '../messages/forward-response.ts';
import { noteHoldInAnswer, noteHoldInOffer } from '../sdp/holds.ts';
import { legOfRequest } from '../messages/in-dialog-check.ts';
import { acknowledge, closeRequest, findOpen, openRequest, type ForwardingDetails } from './open-request.ts';
import { noteInCall, noteSender, provesAlive } from './last-alive.ts';
import { noteFormats } from '../sdp/offered-formats.ts';
import { noteCapabilities } from './peer-capabilities.ts';
import {
  otherLeg,
  type EditableLeg,
  type EditableRecord,
  type Home,
  type LegIndex,
  type OpenRequest,
  type PeerAddress,
  type Subscription,
} from './record.ts';
import { noteRelayedRefresh } from '../session-timer.ts';
import { noteRemoteCSeq } from '../messages/skipped-cseqs.ts';
import { renewed } from './subscription.ts';

/** The effect of a message on a record. */
export interface Applied {
  /** The record has a new version, which must be replicated. */
  changed: boolean;
  /** The message completes an offer/answer exchange: it must wait until a standby has the record (promise 2). */
  completesOfferAnswer: boolean;
  /** The call is over. */
  ends: boolean;
}

/** How a request was forwarded, and what its arrival proves. */
export interface RequestContext extends ForwardingDetails {
  /** Transport of the request, if it came to the listener of its leg. */
  transport?: Transport | undefined;
  /** The pod that has the connection on which the request arrived; '' without a connection, left out if already known. */
  connectedTo?: string | undefined;
  /** The pod whose socket has received the request. */
  receiver?: string | undefined;
  /** The request has come from another address to another listener, and has not moved its leg there. */
  isAside?: boolean | undefined;
  /** Set when the request proves that its endpoint sends to this pod. */
  home?: Home;
}

/** Where a request has come from. */
export type RequestSource = Pick<
  RequestContext,
  'connectedTo' | 'isAside' | 'peer' | 'receiver' | 'transport'
>;

const NOTHING: Applied = { changed: false, completesOfferAnswer: false, ends: false };

/** Applies a request from the endpoint of leg `from` after `forwardRequest` has written the request for the other leg. */
export function applyRequest(
  record: EditableRecord,
  from: LegIndex,
  request: SipMessage,
  context: RequestContext,
): Applied {
  const { method } = request;
  if (method === 'CANCEL') return NOTHING;
  const leg = record.legs[from];
  if (leg.target !== '' && record.state !== 'early') noteFirstContact(leg, request, context);
  if (context.isAside !== true) noteFlow(leg, request, context);
  if (method === 'ACK') return applyAck(record, from, request);
  noteRemoteCSeq(record.legs[from], request.cseq);
  if (method === 'INVITE' || method === 'UPDATE') {
    // An initial INVITE is skipped: `startCall` has already noted its capabilities.
    if (request.toTag !== '') noteCapabilities(record.legs[from], request);
    openRequest(record, from, request, context);
  }
  const completesOfferAnswer = method === 'PRACK' && answersLateOffer(record, from, request);
  return changed({ completesOfferAnswer });
}

/** Applies the ACK of a 2xx, which finishes the INVITE and may carry the answer. */
export function applyAck(record: EditableRecord, from: LegIndex, ack: SipMessage): Applied {
  const open = findOpen(record, from, 'INVITE', ack.cseq);
  if (open === undefined || open.acked || open.answer === '') return NOTHING;
  const completesOfferAnswer = answerLateOffer(record, open, sdpOf(ack));
  acknowledge(open);
  return changed({ completesOfferAnswer });
}

/**
 * Applies a response from the endpoint of leg `from` after `forwardResponse` has written the response for the other leg,
 * `sent.text`.
 */
export function applyResponse(
  record: EditableRecord,
  from: LegIndex,
  exchange: Exchange,
  sent: { text: string; nowMs: number },
): Applied {
  const { response, request } = exchange;
  // The request's dialog is no longer in the record: another phone has answered meanwhile. The response is ignored.
  if (request.toTag !== '' && legOfRequest(record, request) === undefined) return NOTHING;
  const isProof = request.toTag !== '' && provesAlive(response.status);
  if (isProof) {
    noteInCall(record.legs[from], sent.nowMs);
    if (request.method !== 'BYE') noteSender(record.legs[otherLeg(from)], sent.nowMs);
  }
  switch (request.method) {
    case 'INVITE':
      return applyInviteResponse(record, from, exchange, sent);
    case 'UPDATE':
      return applyUpdateResponse(record, from, exchange, sent.nowMs);
    case 'PRACK':
      return applyPrackResponse(record, from, exchange);
    case 'BYE':
      return isLastToBye(response.status) && record.state !== 'early' ? endCall(record) : NOTHING;
    default:
      if (record.subscription)
        return applySubscriptionResponse(record, record.subscription, { ...exchange, from }, sent.nowMs);
      // The next owner bills the call until the last proof that it knows of.
      return isProof ? changed({}) : NOTHING;
  }
}

/** Applies that a request of leg `from` gets no response: its offer is void (RFC 3261 §14.1). */
export function applyNoResponse(record: EditableRecord, from: LegIndex, request: SipMessage): Applied {
  const method = request.method === 'UPDATE' ? 'UPDATE' : 'INVITE';
  const open = request.method === method ? findOpen(record, from, method, request.cseq) : undefined;
  if (open?.answer !== '' || open.acked) return NOTHING;
  closeRequest(record, open);
  return changed({});
}

/** Marks the call as ended. */
export function endCall(record: EditableRecord): Applied {
  record.state = 'ended';
  record.open = [];
  return changed({ ends: true });
}

/**
 * Whether a response to a BYE ends the call: any final one but a challenge, after which the BYE is resent (RFC 3261
 * §15.1.1).
 */
function isLastToBye(status: number): boolean {
  return status >= 200 && status !== 401 && status !== 407;
}

function applyInviteResponse(
  record: EditableRecord,
  from: LegIndex,
  exchange: Exchange,
  sent: { text: string; nowMs: number },
): Applied {
  const { response, request } = exchange;
  const open = findOpen(record, otherLeg(from), 'INVITE', request.cseq);
  if (open === undefined) return NOTHING;
  if (response.status < 200) {
    if (record.state === 'early') record.ringMs ||= Math.max(1, sent.nowMs - record.createdMs);
    return applyProvisional(record, from, open, response);
  }
  if (record.state === 'early') noteFinalResponse(record, response);
  if (response.status >= 300) return applyFailure(record, open, response.status);
  if (open.answer !== '' || open.acked) return NOTHING;
  if (record.state === 'early') {
    record.state = 'confirmed';
    record.answeredMs = sent.nowMs;
    // If the caller has sent a CANCEL, it came too late, and does not count as the hang-up.
    record.hangUp = undefined;
  }
  takeDescription(record, open, sdpOf(response));
  if (open.settled) open.offer = '';
  open.answer = flat(sent.text);
  record.legs[from].lastInvite = { cseq: open.cseqOut, atMs: sent.nowMs };
  refreshTargets(record, from, exchange);
  noteRelayedRefresh(record, open.from, exchange, sent.nowMs);
  return changed({ completesOfferAnswer: true });
}

/** A reliable provisional response may carry the offer or answer (RFC 3262 §5) and refreshes the target (RFC 6141 §4). */
function applyProvisional(
  record: EditableRecord,
  from: LegIndex,
  open: Editable<OpenRequest>,
  response: SipMessage,
): Applied {
  if (response.get(H.RSeq) === undefined) {
    if (record.state === 'early') noteEarlyAnswer(record, open, sdpOf(response));
    return NOTHING;
  }
  const before = open.settled;
  const offered = open.offer;
  takeDescription(record, open, sdpOf(response));
  if (record.state === 'confirmed')
    record.legs[from].remoteTarget = contactUri(response, record.legs[from].remoteTarget);
  const completesOfferAnswer = open.settled && !before;
  return completesOfferAnswer || open.offer !== offered ? changed({ completesOfferAnswer }) : NOTHING;
}

/** Some callees answer the offer in an unreliable provisional response only; a description in the 2xx replaces this one. */
function noteEarlyAnswer(record: EditableRecord, open: OpenRequest, sdp: string): void {
  if (sdp !== '' && !open.lateOffer && !open.settled) commit(record, open.from, open.offer, flat(sdp));
}

/** The description in a response to an INVITE is the answer or, for a late offer, the offer. Later ones are repeats. */
function takeDescription(record: EditableRecord, open: Editable<OpenRequest>, sdp: string): void {
  if (sdp === '' || open.settled) return;
  if (open.lateOffer) {
    open.offer = flat(sdp);
    return;
  }
  commit(record, open.from, open.offer, flat(sdp));
  open.settled = true;
}

function answersLateOffer(record: EditableRecord, from: LegIndex, prack: SipMessage): boolean {
  const sdp = sdpOf(prack);
  const open = record.open.find((other) => other.from === from && other.lateOffer && !other.settled);
  return open !== undefined && answerLateOffer(record, open, sdp);
}

function answerLateOffer(record: EditableRecord, open: Editable<OpenRequest>, sdp: string): boolean {
  if (!open.lateOffer || open.settled || open.offer === '' || sdp === '') return false;
  commit(record, otherLeg(open.from), open.offer, flat(sdp));
  open.settled = true;
  open.offer = '';
  return true;
}

function applyFailure(record: EditableRecord, open: OpenRequest, status: number): Applied {
  closeRequest(record, open);
  // RFC 3261 §12.2.1.2: after a 481 the dialog is gone. A 408 may have been generated locally and proves nothing.
  if (record.state === 'early' || status === 481) return endCall(record);
  return changed({});
}

function applyUpdateResponse(
  record: EditableRecord,
  from: LegIndex,
  exchange: Exchange,
  nowMs: number,
): Applied {
  const { response, request } = exchange;
  const open = findOpen(record, otherLeg(from), 'UPDATE', request.cseq);
  if (open === undefined || response.status < 200) return NOTHING;
  closeRequest(record, open);
  if (response.status >= 300) {
    return response.status === 481 && record.state === 'confirmed' ? endCall(record) : changed({});
  }
  commitExchange(record, from, exchange);
  refreshTargets(record, from, exchange);
  noteRelayedRefresh(record, open.from, exchange, nowMs);
  return changed({ completesOfferAnswer: true });
}

/** RFC 6665 §4.1.2, §4.2.2: a SUBSCRIBE and a NOTIFY also say how long the subscription lasts, and are target refreshes. */
function applySubscriptionResponse(
  record: EditableRecord,
  subscription: Subscription,
  exchange: Exchange & { from: LegIndex },
  nowMs: number,
): Applied {
  const { method, status } = exchange.response;
  if (method !== 'SUBSCRIBE' && method !== 'NOTIFY') return NOTHING;
  if (status === 481) return endCall(record);
  if (status < 200 || status >= 300) return NOTHING;
  refreshTargets(record, exchange.from, exchange);
  const next = renewed(subscription, exchange, nowMs);
  if (!next) return endCall(record);
  record.subscription = next;
  return changed({});
}

/** RFC 3262 §5: a PRACK may carry a new offer, which its 2xx answers. */
function applyPrackResponse(record: EditableRecord, from: LegIndex, exchange: Exchange): Applied {
  const { status } = exchange.response;
  if (status < 200 || status >= 300 || !commitExchange(record, from, exchange)) return NOTHING;
  return changed({ completesOfferAnswer: true });
}

function commitExchange(record: EditableRecord, from: LegIndex, { response, request }: Exchange): boolean {
  const offer = sdpOf(request);
  const answer = sdpOf(response);
  if (offer === '' || answer === '') return false;
  commit(record, otherLeg(from), flat(offer), flat(answer));
  return true;
}

/** Stores the agreed descriptions on both legs; the pod forwards them unchanged. */
function commit(record: EditableRecord, offerer: LegIndex, offer: string, answer: string): void {
  const near = record.legs[offerer];
  const far = record.legs[otherLeg(offerer)];
  noteHoldInOffer(record, offerer, offer);
  // A callee's first answer is not checked for a hold, since its direction may only describe early media.
  if (offerer === 1 || far.sdpReceived !== '') noteHoldInAnswer(record, otherLeg(offerer), offer, answer);
  near.sdpReceived = offer;
  near.sdpSent = answer;
  far.sdpSent = offer;
  far.sdpReceived = answer;
  near.isOfferDue = far.isOfferDue = false;
  if (!record.replacement && !record.callerReplacement) return;
  noteFormats(record, 0);
  noteFormats(record, 1);
}

/** RFC 3261 §12.2: a 2xx to a target refresh request updates the targets of both endpoints. */
function refreshTargets(record: EditableRecord, from: LegIndex, { response, request }: Exchange): void {
  const answerer = record.legs[from];
  const sender = record.legs[otherLeg(from)];
  answerer.remoteTarget = contactUri(response, answerer.remoteTarget);
  sender.remoteTarget = contactUri(request, sender.remoteTarget);
  noteCapabilities(answerer, response);
}

function noteFirstContact(leg: EditableLeg, request: SipMessage, { peer }: RequestContext): void {
  if (leg.firstContact !== '') return;
  const { remoteTarget } = leg;
  if (peer.address !== leg.peer.address || (request.contact?.uri ?? remoteTarget) !== remoteTarget)
    leg.firstContact = remoteTarget;
}

function noteFlow(
  leg: EditableLeg,
  request: SipMessage,
  { connectedTo, home, peer, receiver = '', transport }: RequestContext,
): void {
  leg.isDirect = request.vias.length === 1;
  if (leg.peer.address !== peer.address || leg.peer.port !== peer.port) changeSource(leg, peer);
  leg.transport = transport ?? leg.transport;
  leg.connectedTo = connectedTo ?? leg.connectedTo;
  // A leg loses its listener's Contact in another site, but the endpoint may go on sending through the load balancer.
  const isBalanced = leg.stableContact !== '' || leg.listenerContact !== '' || leg.balancedTo !== '';
  leg.balancedTo = leg.transport === 'UDP' && isBalanced ? receiver : '';
  if (home !== undefined) leg.home = { ...home };
}

function changeSource(leg: EditableLeg, peer: PeerAddress): void {
  // A load balancer with source NAT gives each new flow another port.
  if (leg.peer.address !== peer.address) leg.balancedTo = '';
  leg.answerSource = undefined;
  leg.firstPeer ??= leg.peer;
  leg.peer = { ...peer };
}

function changed({ completesOfferAnswer = false, ends = false }: Partial<Applied>): Applied {
  return { changed: true, completesOfferAnswer, ends };
}
