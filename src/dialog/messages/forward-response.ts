import { H, MessageEdit, withTag, type SipMessage } from '../../sip/index.ts';
import { adaptMessage } from '../first-only/messages.ts';
import { anonymousMessage } from '../privacy/anonymous-message.ts';
import { rewritesTo } from '../record/either-leg.ts';
import { CREATES_DIALOG } from './forward-request.ts';
import { contactOf, type LegHop } from '../addresses/hop.ts';
import { withoutOwnHeaders } from './own-headers.ts';
import { otherLeg, type DialogRecord, type EditableRecord, type LegIndex } from '../record/record.ts';
import { rewriteHeaders, withoutRemoved } from '../rewriting/rewrite.ts';
import { showTimerInResponse } from '../separate-timers.ts';
import { hideIdentities, noteWithheld } from '../privacy/withheld-identity.ts';

/** A response from one endpoint, and the request from the other endpoint that it answers. */
export interface Exchange {
  response: SipMessage;
  request: SipMessage;
  /** Via values of the request, top first, with received and rport filled in. */
  vias: readonly string[];
}

/** Methods whose 2xx refreshes the remote target. */
const REFRESHED_BY_RESPONSE: ReadonlySet<string> = new Set(['INVITE', 'SUBSCRIBE', 'UPDATE']);

/**
 * Writes a response from leg `from` for the endpoint that sent the request. In a ringing call the record must describe the
 * early dialog of the response. The Contacts of a 3xx or 485 stay, because they point to other user agents.
 */
export function forwardResponse(
  record: EditableRecord,
  from: LegIndex,
  exchange: Exchange,
  hop: LegHop,
): string {
  const { request } = exchange;
  const to = otherLeg(from);
  const rewrites = rewritesTo(record, to);
  const response = withoutRemoved(withoutOwnHeaders(exchange.response), rewrites);
  const edit = new MessageEdit(response);
  rewriteHeaders(edit, response, rewrites);
  edit.setAll(H.Via, exchange.vias);
  const shownTo = request.toTag ? request.to : withTag(request.to, visibleTag(record, to, response));
  edit.set(H.From, request.from);
  if (response.to !== shownTo) edit.set(H.To, shownTo);
  if (response.callId !== request.callId) edit.set(H.CallId, request.callId);
  if (response.cseq !== request.cseq) edit.set(H.CSeq, `${String(request.cseq)} ${request.method}`);
  // RFC 3261 §12.1.1: a response that creates a dialog repeats the Record-Route of the request.
  edit.setAll(H.RecordRoute, createsDialog(exchange) ? request.list(H.RecordRoute) : []);
  if (needsOwnContact(response)) edit.set(H.Contact, contactOf(record, to, hop, response));
  hideIdentities(edit, response, hop);
  showTimerInResponse(edit, record, record.legs[to], exchange);
  const text = adaptMessage(record, to, edit.toString());
  return anonymousMessage(text, noteWithheld(record, to, hop, exchange.response));
}

function visibleTag(record: DialogRecord, to: LegIndex, response: SipMessage): string {
  const { status, toTag } = response;
  // A 2xx creates a dialog even without a tag, which the pod then adds.
  if (toTag === '' && (status < 200 || status >= 300)) return '';
  if (status < 300) return record.legs[to].localTag;
  const masked = record.legs[0].callId !== record.legs[1].callId;
  return masked ? `${record.legs[1].localTag}.0` : toTag;
}

function createsDialog({ response, request }: Exchange): boolean {
  return CREATES_DIALOG.has(request.method) && response.status > 100 && response.status < 300;
}

/** Whether the Contacts of a response are those of other user agents than its sender (RFC 3261 §21.3, §21.4.23). */
export function namesOtherAgents({ status }: SipMessage): boolean {
  return (status >= 300 && status < 400) || status === 485;
}

function needsOwnContact(response: SipMessage): boolean {
  const { status } = response;
  if (namesOtherAgents(response)) return false;
  const refreshes = status >= 200 && status < 300 && REFRESHED_BY_RESPONSE.has(response.method);
  return refreshes || response.has(H.Contact);
}
