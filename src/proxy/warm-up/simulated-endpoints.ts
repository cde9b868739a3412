import {
  buildRequest,
  buildResponse,
  H,
  MAGIC_COOKIE,
  parseMessage,
  SipMessage,
  type Body,
  type HeaderLine,
} from '../../sip/index.ts';

/** Addresses that are reserved for documentation (RFC 5737). */
export const ADDRESSES = { pod: '192.0.2.1', caller: '192.0.2.2', callee: '192.0.2.3' } as const;

/**
 * Headers that only some simulated messages have. Real endpoints differ, and V8 discards compiled code that meets a
 * case which it has not seen.
 */
const OPTIONAL_HEADERS: readonly HeaderLine[] = [
  [H.Allow, 'INVITE, ACK, BYE, CANCEL, UPDATE'],
  [H.Supported, 'timer'],
  [H.SessionExpires, '1800;refresher=uas'],
  [H.UserAgent, 'warm-up'],
];

/** The INVITE of the simulated caller for the call with this number. */
export function inviteFor(number: number): string {
  const uri = `sip:callee@${ADDRESSES.pod}`;
  const callId = `${String(number)}-simulated-call`;
  const headers = [...callerHeaders('INVITE', callId, `<${uri}>`), ...ownHeaders(ADDRESSES.caller, callId)];
  return buildRequest({ method: 'INVITE', uri, headers, body: descriptionOf(ADDRESSES.caller) });
}

/** What the simulated endpoint at an address replies to a message: 200 to an INVITE or UPDATE, ACK to a 200, and otherwise nothing. */
export function replyTo(text: string, address: string): string | undefined {
  const message = parseMessage(text);
  if (!(message instanceof SipMessage) || message.method === 'ACK') return undefined;
  const { callId } = message;
  if (message.isRequest) {
    const body = message.method === 'INVITE' && { body: descriptionOf(address) };
    return buildResponse(message, 200, { toTag: 'callee', headers: ownHeaders(address, callId), ...body });
  }
  if (message.status !== 200) return undefined;
  const headers = callerHeaders('ACK', callId, message.to);
  return buildRequest({ method: 'ACK', uri: message.contact?.uri ?? '', headers });
}

function callerHeaders(method: string, callId: string, to: string): HeaderLine[] {
  return [
    [H.Via, `SIP/2.0/UDP ${ADDRESSES.caller};branch=${MAGIC_COOKIE}${callId}-${method}`],
    [H.MaxForwards, '70'],
    [H.From, `<sip:caller@${ADDRESSES.caller}>;tag=caller`],
    [H.To, to],
    [H.CallId, callId],
    [H.CSeq, `1 ${method}`],
  ];
}

/** What an endpoint says about itself. */
function ownHeaders(address: string, callId: string): HeaderLine[] {
  if (parseInt(callId, 10) % 2 === 0) return [[H.Contact, `<sip:${address}:5060>`]];
  return [[H.Contact, `<sip:user@${address};transport=udp>`], ...OPTIONAL_HEADERS];
}

function descriptionOf(address: string): Body {
  const text = `v=0\r\no=- 1 1 IN IP4 ${address}\r\ns=-\r\nc=IN IP4 ${address}\r\nt=0 0\r\nm=audio 4000 RTP/AVP 0\r\n`;
  return { type: 'application/sdp', text };
}
