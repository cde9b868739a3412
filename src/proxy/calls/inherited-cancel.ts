import { flat, parseMessage, SipMessage } from '../../sip/index.ts';
import type { Transactions } from '../transactions/transactions.ts';
import type { Flow } from '../transport/flow.ts';

/**
 * Sends the CANCEL that another pod has written for its INVITE, which it matches by branch and sent-by, whatever address it comes from.
 * `done` gets the callee's tag, or '' (RFC 3261 §9.2).
 */
export function sendInheritedCancel(
  transactions: Transactions,
  text: string,
  flow: Flow,
  done?: (toTag: string) => void,
): void {
  const cancel = parseMessage(text);
  if (!(cancel instanceof SipMessage)) return;
  const response = ({ status, toTag }: SipMessage): void => {
    if (status >= 200) done?.(status < 300 ? flat(toTag) : '');
  };
  const request = { text, method: 'CANCEL', branch: cancel.branch ?? '', flow };
  transactions.openClient(request, { response, failed: () => done?.('') });
}
