// Rewrites a request from one endpoint for the other leg of its call: the dialog's identifiers, CSeq, Via, Contact and
// routes are replaced, and rewrite rules and privacy are applied.

import {
  flat,
  formatRAck,
  H,
  headerParam,
  MessageEdit,
  parseRAck,
  withoutParam,
  withParam,
  withTag,
  type HeaderId,
  type SipMessage,
} from '../../sip/index.ts';
import { adaptMessage } from '../first-only/messages.ts';
import { anonymousMessage } from '../privacy/anonymous-message.ts';
import { rewritesTo } from '../record/either-leg.ts';
import { initialCSeq, takeCSeq } from './epoch-cseq.ts';
import { contactOf, viaOf, type Hop } from '../addresses/hop.ts';
import { MAX_FORWARDS } from './max-forwards.ts';
import { earlierCSeq, findOpen } from '../record/open-request.ts';
import { withoutOwnHeaders } from './own-headers.ts';
import {
  otherLeg,
  type AddedCredentials,
  type DialogRecord,
  type EditableRecord,
  type LegIndex,
} from '../record/record.ts';
import { supports } from '../record/peer-capabilities.ts';
import { routedTarget } from './route-set.ts';
import { rewriteAddress, rewriteHeaders, withoutRemoved } from '../rewriting/rewrite.ts';
import { showTimerInRequest } from '../separate-timers.ts';
import { isLastNotify } from '../record/subscription.ts';
import { hideIdentities, noteWithheld } from '../privacy/withheld-identity.ts';

/** A forwarded request. */
export interface ForwardedRequest {
  text: string;
  /** CSeq number on the outgoing leg. */
  cseqOut: number;
  branch: string;
  credentials: AddedCredentials | undefined;
}

/** Maximum number of REFERs of a call whose NOTIFYs are awaited. A conference gets one for each participant. */
const MAX_REFERS = 10;
/** Methods whose requests can create a dialog. */
export const CREATES_DIALOG: ReadonlySet<string> = new Set(['INVITE', 'REFER', 'SUBSCRIBE']);

/**
 * Writes the initial INVITE, SUBSCRIBE or REFER for the callee, to the callee leg's target. A further target gets the same
 * CSeq number, unless `takeCSeq` has allocated another one.
 */
export function forwardInvite(record: EditableRecord, invite: SipMessage, hop: Hop): ForwardedRequest {
  const callee = record.legs[1];
  if (callee.localCSeq === 0) {
    callee.localCSeq = initialCSeq(invite.cseq, hop.mayRepeat);
    callee.localCSeqEpoch = record.epoch;
  }
  noteRefer(record, 0, invite, callee.localCSeq);
  return forward(record, { from: 0, request: invite, cseqOut: callee.localCSeq }, hop);
}

/**
 * Writes an in-dialog request from leg `from` for the other endpoint, with the next CSeq number of that leg; an ACK has the
 * number and the credentials of its INVITE (RFC 3261 §22.1). In a ringing call the record must describe the early dialog of the request. For CANCEL use
 * `buildCancel`.
 */
export function forwardRequest(
  record: EditableRecord,
  from: LegIndex,
  request: SipMessage,
  hop: Hop,
): ForwardedRequest {
  const leg = record.legs[otherLeg(from)];
  if (request.method === 'INVITE' || request.method === 'UPDATE') noteNewIdentity(record, from, request, hop);
  if (request.method !== 'ACK') {
    const cseqOut = takeCSeq(leg, record.epoch);
    noteRefer(record, from, request, cseqOut);
    return forward(record, { from, request, cseqOut }, hop);
  }
  const invite = findOpen(record, from, 'INVITE', request.cseq);
  const cseqOut = invite?.cseqOut ?? earlierCSeq(record, from, request.cseq) ?? leg.localCSeq;
  return forward(record, { from, request, cseqOut }, { ...hop, credentials: invite?.credentials });
}

function noteRefer(
  record: EditableRecord,
  from: LegIndex,
  { cseq: cseqIn, method }: SipMessage,
  cseqOut: number,
): void {
  if (method !== 'REFER') return;
  // A REFER that is sent again with credentials has another number.
  const others = record.refers.filter((refer) => refer.from !== from || refer.cseqIn !== cseqIn);
  record.refers = [...others.slice(1 - MAX_REFERS), { from, cseqIn, cseqOut, isOver: false }];
}

/** Notes that a REFER has failed, so that no NOTIFY follows. */
export function noteFailedRefer({ refers }: EditableRecord, from: LegIndex, { cseq }: SipMessage): void {
  for (const refer of refers) if (refer.from === from && refer.cseqIn === cseq) refer.isOver = true;
}

/** RFC 4916 §4: an endpoint may change the identity in From if the other one supports that. Later requests then use it too. */
function noteNewIdentity(record: EditableRecord, from: LegIndex, request: SipMessage, hop: Hop): void {
  const sender = record.legs[from];
  const recipient = record.legs[otherLeg(from)];
  if (request.from === withTag(sender.remote, sender.remoteTag) || !supports(recipient, 'from-change'))
    return;
  sender.remote = flat(withoutParam(request.from, 'tag'));
  if (noteWithheld(record, otherLeg(from), hop, request)) return;
  recipient.local = rewriteAddress(sender.remote, rewritesTo(record, otherLeg(from)), 'from');
}

interface Numbered {
  from: LegIndex;
  request: SipMessage;
  cseqOut: number;
}

function forward(record: EditableRecord, numbered: Numbered, hop: Hop): ForwardedRequest {
  const { from, cseqOut } = numbered;
  const { branch, credentials } = hop;
  const to = otherLeg(from);
  const leg = record.legs[to];
  const { requestUri, routes } = routedTarget(leg);
  const rewrites = rewritesTo(record, to);
  const request = withoutRemoved(withoutOwnHeaders(numbered.request), rewrites);
  const withheld = noteWithheld(record, to, hop, numbered.request);
  const edit = new MessageEdit(request);
  rewriteHeaders(edit, request, rewrites);
  edit.requestLine(request.method, requestUri);
  edit.set(H.Via, viaOf(hop));
  edit.set(H.MaxForwards, String(nextMaxForwards(request)));
  edit.remove(H.RecordRoute);
  edit.remove(H.ProxyRequire);
  edit.setAll(H.Route, routes);
  setIfDifferent(edit, H.From, withTag(leg.local, leg.localTag), request.from);
  setIfDifferent(edit, H.To, withTag(leg.remote, leg.remoteTag), request.to);
  setIfDifferent(edit, H.CallId, leg.callId, request.callId);
  if (cseqOut !== request.cseq) edit.set(H.CSeq, `${String(cseqOut)} ${request.method}`);
  // RFC 3261 §8.1.1.8: every request that creates a dialog has a Contact, even if the received one had none (RFC 2543).
  if (request.has(H.Contact) || CREATES_DIALOG.has(request.method))
    edit.set(H.Contact, contactOf(record, to, hop, request));
  hideIdentities(edit, request, hop);
  showTimerInRequest(edit, record, leg, request);
  if (request.method === 'PRACK') mapRAck(record, numbered, edit);
  if (record.refers.length > 0) noteReport(record, numbered, edit);
  if (credentials) addCredentials(edit, credentials);
  return {
    text: anonymousMessage(adaptMessage(record, to, edit.toString()), withheld),
    cseqOut,
    branch,
    credentials,
  };
}

/** Sets the pod's credentials in a request. They replace the sender's, which the receiver would not accept. */
export function addCredentials(
  edit: MessageEdit,
  { authorization, proxyAuthorization }: AddedCredentials,
): void {
  if (authorization.length > 0) edit.setAll(H.Authorization, authorization);
  if (proxyAuthorization.length > 0) edit.setAll(H.ProxyAuthorization, proxyAuthorization);
}

/** Leaves a header untouched when both legs use the same value, so that its bytes do not change. */
function setIfDifferent(edit: MessageEdit, header: HeaderId, value: string, given: string): void {
  if (value !== given) edit.set(header, value);
}

/** Max-Forwards of the forwarded request: one less than received, 70 when it was absent (RFC 3261 §16.6 item 3) or higher. */
export function nextMaxForwards(request: SipMessage): number {
  const hops = request.maxForwards;
  return hops === undefined ? MAX_FORWARDS : Math.min(MAX_FORWARDS, Math.max(0, hops - 1));
}

/** RFC 3262 §7.2: RAck contains the CSeq number of the INVITE, which differs between the legs. */
function mapRAck(record: DialogRecord, { from, request }: Numbered, edit: MessageEdit): void {
  const rack = parseRAck(request.get(H.RAck) ?? '');
  if (rack === undefined) return;
  const invite = findOpen(record, from, 'INVITE', rack.cseq);
  if (invite !== undefined) edit.set(H.RAck, formatRAck({ ...rack, cseq: invite.cseqOut }));
}

/**
 * Translates the `id` in `Event: refer`, and notes the last NOTIFY of a REFER. The `id` is the CSeq number of the REFER
 * (RFC 3515 §2.4.6), which differs between the legs. A NOTIFY about the first REFER may have no `id`.
 */
function noteReport({ refers }: EditableRecord, { from, request }: Numbered, edit: MessageEdit): void {
  const event = request.get(H.Event) ?? '';
  if (!event.startsWith('refer')) return;
  const id = headerParam(event, 'id');
  // A SUBSCRIBE, which prolongs the reports, comes from the endpoint that sent the REFER.
  const isSubscriber = request.method === 'SUBSCRIBE';
  const refer = refers.find(({ from: referrer, cseqIn, cseqOut }) => {
    const given = isSubscriber ? cseqIn : cseqOut;
    return (referrer === from) === isSubscriber && (id === undefined || id === String(given));
  });
  if (!refer) return;
  if (id !== undefined)
    edit.set(H.Event, withParam(event, 'id', String(isSubscriber ? refer.cseqOut : refer.cseqIn)));
  refer.isOver ||= isLastNotify(request);
}
