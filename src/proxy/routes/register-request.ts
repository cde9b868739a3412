import { ALLOW } from '../../dialog/allow.ts';
import { transportParameter, viaOf, type Hop } from '../../dialog/hop.ts';
import { MAX_FORWARDS } from '../../dialog/max-forwards.ts';
import { buildRequest, H, type HeaderLine } from '../../sip/index.ts';

/** The content of a REGISTER, without its route. */
export interface RegisterRequest {
  /** Address of record, as user@domain. */
  address: string;
  /** URI of this pod. */
  contact: string;
  callId: string;
  fromTag: string;
  cseq: number;
  expiresSeconds: number;
  /** URIs of pods that no longer take the calls. */
  removed: readonly string[];
}

/** The URI at which this pod takes the calls for an address of record. */
export function contactOfPod(address: string, { sentBy, transport }: Hop): string {
  const user = address.slice(0, address.lastIndexOf('@'));
  return `sip:${user}@${sentBy}${transportParameter(transport)}`;
}

/** Writes a REGISTER (RFC 3261 §10.2). */
export function writeRegister(hop: Hop, request: RegisterRequest): string {
  const { address, callId, contact, cseq, expiresSeconds, fromTag, removed } = request;
  const { authorization = [], proxyAuthorization = [] } = hop.credentials ?? {};
  return buildRequest({
    method: 'REGISTER',
    uri: `sip:${address.slice(address.lastIndexOf('@') + 1)}`,
    headers: [
      [H.Via, viaOf(hop)],
      [H.MaxForwards, String(MAX_FORWARDS)],
      [H.From, `<sip:${address}>;tag=${fromTag}`],
      [H.To, `<sip:${address}>`],
      [H.CallId, callId],
      [H.CSeq, `${String(cseq)} REGISTER`],
      [H.Contact, `<${contact}>;expires=${String(expiresSeconds)}`],
      ...removed.map((uri): HeaderLine => [H.Contact, `<${uri}>;expires=0`]),
      [H.Expires, String(expiresSeconds)],
      [H.Allow, ALLOW],
      // RFC 3327 §4.1: without it, a proxy in front of the registrar may not stay in the way of calls.
      [H.Supported, 'path'],
      ...authorization.map((value): HeaderLine => [H.Authorization, value]),
      ...proxyAuthorization.map((value): HeaderLine => [H.ProxyAuthorization, value]),
    ],
  });
}
