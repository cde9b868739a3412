import type { SipMessage } from '../message.ts';

// Header values contain no line feed, so different parts never produce the same key.
const SEPARATOR = '\n';

/**
 * Key of the server transaction that a request matches (RFC 3261 §17.2.3); an ACK matches its INVITE. Undefined without a
 * valid Via.
 */
export function serverKey(request: SipMessage): string | undefined {
  request.cachedServerKey ??= keyOf(request, request.method === 'ACK' ? 'INVITE' : request.method);
  return request.cachedServerKey;
}

/** Key of the INVITE server transaction that a CANCEL refers to (RFC 3261 §9.2); undefined without a valid Via. */
export function cancelKey(cancel: SipMessage): string | undefined {
  return keyOf(cancel, 'INVITE');
}

/** Key of the client transaction that a response matches (RFC 3261 §17.1.3); undefined without a branch. */
export function clientKey(response: SipMessage): string | undefined {
  return response.branch === undefined ? undefined : clientKeyOf(response.branch, response.cseqMethod);
}

/** Key of the client transaction of a request sent with this branch. */
export function clientKeyOf(branch: string, method: string): string {
  return [branch, method].join(SEPARATOR);
}

function keyOf(request: SipMessage, method: string): string | undefined {
  const { via, branch } = request;
  if (via === undefined) return undefined;
  if (branch === undefined) return legacyKey(request, method);
  const port = via.port === undefined ? '' : String(via.port);
  return [branch, via.host, port, method].join(SEPARATOR);
}

/** RFC 3261 §17.2.3: requests without a magic cookie, from RFC 2543 clients, match by these header fields. */
function legacyKey(request: SipMessage, method: string): string {
  // An ACK has the To tag of the response; its INVITE had none.
  const toTag = method === 'INVITE' ? '' : request.toTag;
  const via = request.vias[0] ?? '';
  const number = String(request.cseq);
  return [request.requestUri, request.fromTag, toTag, request.callId, number, via, method].join(SEPARATOR);
}
