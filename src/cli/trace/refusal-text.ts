import { H, type SipMessage } from '../../sip/index.ts';

/** Headers in which servers say more about a refusal. */
const DETAILS: readonly string[] = ['Reason', 'Warning', 'Retry-After'];

/** What a server has done by a final response other than a 2xx, as a sentence without its subject. */
export function refusalText(response: SipMessage, request: SipMessage | undefined): string {
  const { method, status } = response;
  const label = labelWithDetails(response);
  const hasCredentials = [H.Authorization, H.ProxyAuthorization].some((header) => request?.has(header));
  if (status === 401 || status === 407)
    return hasCredentials
      ? `rejected the user name or password with ${label}`
      : `asked for credentials with ${label}, and got none`;
  const text = `${status < 400 ? 'redirected' : 'refused'} the ${method === 'INVITE' ? 'call' : method} with ${label}`;
  return hasCredentials && status === 403
    ? `${text} after it got credentials: the user name or password may be wrong`
    : text;
}

function labelWithDetails(response: SipMessage): string {
  const details = DETAILS.flatMap((header) => {
    const value = response.named(header);
    return value === undefined ? [] : `${header}: ${value}`;
  });
  const label = `${String(response.status)} ${response.reason}`;
  return details.length === 0 ? label : `${label} (${details.join('; ')})`;
}
