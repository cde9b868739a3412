import { formatHostPort } from '../../common/host-port.ts';
import { transportParameter } from '../../dialog/hop.ts';
import type { Leg } from '../../dialog/record.ts';
import { flat, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { Flow } from '../transport/flow.ts';

/** The callee of another pod's INVITE, as if it had answered with this tag. Without its Contact, requests go the way of the INVITE. */
export function answeredLeg(callee: Leg, remoteTag: string): Leg {
  const { peer, transport } = callee;
  const firstHop = `<sip:${formatHostPort(peer.address, peer.port)}${transportParameter(transport)};lr>`;
  return { ...callee, remoteTag, routeSet: callee.remoteTag === '' ? [firstHop] : callee.routeSet };
}

/**
 * Sends the CANCEL that another pod has written for its INVITE, which it matches by branch and sent-by, whatever address it comes from.
 * `done` gets the callee's tag, or '' (RFC 3261 §9.2).
 */
export function sendInheritedCancel(
  transactions: Transactions,
  text: string,
  flow: Flow,
  done?: (toTag: string, cancel: SipMessage) => void,
): void {
  const cancel = parseMessage(text);
  if (!(cancel instanceof SipMessage)) return;
  const response = ({ status, toTag }: SipMessage): void => {
    if (status >= 200) done?.(status < 300 ? flat(toTag) : '', cancel);
  };
  const request = { text, method: 'CANCEL', branch: cancel.branch ?? '', flow };
  transactions.openClient(request, { response, failed: () => done?.('', cancel) });
}
