import { buildRequest, H, withTag, type Body, type HeaderLine } from '../../sip/index.ts';
import { adaptMessage } from '../first-only/messages.ts';
import { anonymousMessage } from '../privacy/anonymous-message.ts';
import { rewritesTo } from '../record/either-leg.ts';
import { contactOf, viaOf, type Hop } from '../addresses/hop.ts';
import { MAX_FORWARDS } from './max-forwards.ts';
import { supports } from '../record/peer-capabilities.ts';
import {
  otherLeg,
  type DialogRecord,
  type EditableRecord,
  type Leg,
  type LegIndex,
} from '../record/record.ts';
import { routedTarget } from './route-set.ts';
import { rewriteOwnRequest } from '../rewriting/rewrite.ts';
import { sessionExpiresOf } from '../session-timer.ts';
import { isWithheld, noteWithheld } from '../privacy/withheld-identity.ts';

/** An in-dialog request that the pod itself sends on one leg. */
export interface LegRequest {
  method: 'INVITE' | 'UPDATE' | 'ACK' | 'BYE' | 'PRACK' | 'OPTIONS' | 'INFO' | 'SUBSCRIBE' | 'NOTIFY';
  hop: Hop;
  /** CSeq number: from `takeCSeq`, for an ACK the one of its INVITE. */
  cseq: number;
  sdp?: string;
  /** A body other than a session description. */
  body?: Body;
  extraHeaders?: readonly HeaderLine[];
}

const SENT_WITH_CONTACT: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'SUBSCRIBE', 'NOTIFY']);

/** Writes a request to the endpoint of leg `index`, in the dialog that it already has (RFC 3261 §12.2.1.1). */
export function buildLegRequest(record: EditableRecord, index: LegIndex, request: LegRequest): string {
  const leg = record.legs[index];
  const { method, hop, sdp } = request;
  const { requestUri, routes } = routedTarget(leg);
  const withheld = noteWithheld(record, index, hop);
  const headers: HeaderLine[] = [
    [H.Via, viaOf(hop)],
    [H.MaxForwards, String(MAX_FORWARDS)],
  ];
  for (const route of routes) headers.push([H.Route, route]);
  headers.push(
    [H.From, withTag(leg.local, leg.localTag)],
    [H.To, withTag(leg.remote, leg.remoteTag)],
    [H.CallId, leg.callId],
    [H.CSeq, `${String(request.cseq)} ${method}`],
  );
  if (SENT_WITH_CONTACT.has(method)) addTargetHeaders(headers, record, index, hop);
  if (request.extraHeaders !== undefined) headers.push(...request.extraHeaders);
  const body = request.body ?? { type: 'application/sdp', text: sdp ?? '' };
  const text = adaptMessage(record, index, buildRequest({ method, uri: requestUri, headers, body }));
  return anonymousMessage(rewriteOwnRequest(text, rewritesTo(record, index)), withheld);
}

/** Adds the header fields of a target refresh: Contact, and the capabilities and identity of the far endpoint. */
function addTargetHeaders(headers: HeaderLine[], record: DialogRecord, index: LegIndex, hop: Hop): void {
  const far = record.legs[otherLeg(index)];
  headers.push([H.Contact, contactOf(record, index, hop, far)]);
  if (far.allow !== '') headers.push([H.Allow, far.allow]);
  const supported = supportedBy(far, record.legs[index]);
  if (supported !== '') headers.push([H.Supported, supported]);
  const sessionExpires = sessionExpiresOf(record.legs[index]);
  if (sessionExpires !== undefined) headers.push([H.SessionExpires, sessionExpires]);
  if (isShown(far.assertedIdentity, far, hop)) headers.push([H.PAssertedIdentity, far.assertedIdentity]);
  if (isShown(far.remotePartyId, far, hop)) headers.push([H.RemotePartyId, far.remotePartyId]);
  if (far.privacy !== '') headers.push([H.Privacy, far.privacy]);
}

function isShown(identity: string, { privacy }: Leg, { isUntrusted }: Hop): boolean {
  return identity !== '' && !(isUntrusted === true && isWithheld(identity, privacy));
}

/** The option tags of the far endpoint. The pod itself keeps the session timer of the leg (RFC 4028 §7.1). */
function supportedBy(far: Leg, leg: Leg): string {
  if (leg.session === undefined || supports(far, 'timer')) return far.supported;
  return far.supported === '' ? 'timer' : `${far.supported}, timer`;
}
