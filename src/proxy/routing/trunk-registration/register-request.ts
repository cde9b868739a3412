import { ALLOW } from '../../../dialog/messages/allow.ts';
import { transportParameter, viaOf, type Hop } from '../../../dialog/addresses/hop.ts';
import { MAX_FORWARDS } from '../../../dialog/messages/max-forwards.ts';
import { rewriteOwnRequest } from '../../../dialog/rewriting/rewrite.ts';
import type { TargetConfig } from '../../../schema/config/proxy-config.ts';
import { buildRequest, H, type HeaderLine } from '../../../sip/index.ts';

/** A target that wants a REGISTER. */
export type RegisteringTarget = TargetConfig & Required<Pick<TargetConfig, 'register'>>;

/** What a REGISTER changes at the registrar. */
export interface BindingChange {
  readonly contact: string;
  /** 0 removes the binding. */
  readonly expiresSeconds: number;
}

/** The content of a REGISTER. Without a `change`, it only asks for the bindings (RFC 3261 §10.2.3). */
export interface RegisterRequest {
  readonly callId: string;
  readonly fromTag: string;
  readonly cseq: number;
  readonly change?: BindingChange | undefined;
}

/** The URI at which this pod takes the calls for an address of record. */
export function contactOfPod({ address, contact }: RegisteringTarget['register'], hop: Hop): string {
  const user = address.slice(0, address.lastIndexOf('@'));
  return `sip:${user}@${contact === 'Listener' ? hop.contact : hop.sentBy}${transportParameter(hop.transport)}`;
}

/** Writes a REGISTER (RFC 3261 §10.2). */
export function writeRegister(
  { register: { address }, rewrite }: RegisteringTarget,
  hop: Hop,
  { callId, change, cseq, fromTag }: RegisterRequest,
): string {
  const { authorization = [], proxyAuthorization = [] } = hop.credentials ?? {};
  const text = buildRequest({
    method: 'REGISTER',
    uri: `sip:${address.slice(address.lastIndexOf('@') + 1)}`,
    headers: [
      [H.Via, viaOf(hop)],
      [H.MaxForwards, String(MAX_FORWARDS)],
      [H.From, `<sip:${address}>;tag=${fromTag}`],
      [H.To, `<sip:${address}>`],
      [H.CallId, callId],
      [H.CSeq, `${String(cseq)} REGISTER`],
      ...(change ? headersOf(change) : []),
      [H.Allow, ALLOW],
      // RFC 3327 §4.1: without `path`, a proxy in front of the registrar may not put itself on the path of calls.
      [H.Supported, 'path'],
      ...authorization.map((value): HeaderLine => [H.Authorization, value]),
      ...proxyAuthorization.map((value): HeaderLine => [H.ProxyAuthorization, value]),
    ],
  });
  return rewriteOwnRequest(text, rewrite ? [rewrite] : []);
}

function headersOf({ contact, expiresSeconds }: BindingChange): HeaderLine[] {
  return [
    [H.Contact, `<${contact}>;expires=${String(expiresSeconds)}`],
    [H.Expires, String(expiresSeconds)],
  ];
}
