import { buildRequest, H, type HeaderLine, type SipMessage } from '../../sip/index.ts';
import { MAX_FORWARDS } from './max-forwards.ts';

/** Writes the CANCEL of an INVITE that the pod sent (RFC 3261 §9.1); `reasons` are values of Reason (RFC 3326). */
export function buildCancel(invite: SipMessage, reasons: readonly string[]): string {
  const headers: HeaderLine[] = [
    [H.Via, invite.vias[0] ?? ''],
    [H.MaxForwards, String(MAX_FORWARDS)],
    ...invite.list(H.Route).map((route): HeaderLine => [H.Route, route]),
    [H.From, invite.from],
    [H.To, invite.to],
    [H.CallId, invite.callId],
    [H.CSeq, `${String(invite.cseq)} CANCEL`],
    ...reasons.map((reason): HeaderLine => [H.Reason, reason]),
  ];
  return buildRequest({ method: 'CANCEL', uri: invite.requestUri, headers });
}
