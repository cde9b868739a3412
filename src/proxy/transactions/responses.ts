import { validateResponse, type SipMessage } from '../../sip/index.ts';
import type { ClientUser } from './handles.ts';

/** Whether a response is a 2xx to an INVITE. It is never dropped, because its sender has answered a call. */
export function acceptsInvite({ method, status }: Pick<SipMessage, 'method' | 'status'>): boolean {
  return method === 'INVITE' && status >= 200 && status < 300;
}

/** Whether a response is well-formed and for this pod. */
export function isValidResponse(response: SipMessage): boolean {
  return validateResponse(response, { isUserAgent: true }).ok;
}

/** Gives a response to the user of its transaction. Only a 2xx to an INVITE has not been validated yet. */
export function report(response: SipMessage, user: ClientUser | undefined): void {
  if (!acceptsInvite(response) || isValidResponse(response)) user?.response(response);
  else if (user?.unusable) user.unusable(response);
  else user?.failed('transport');
}
