import { H, MessageEdit, parseMessage, SipMessage, type HeaderId } from '../sip/index.ts';

/** Methods that the pod relays inside a dialog, as Allow names them (RFC 3261 §20.5). */
export const ALLOW =
  'INVITE, ACK, CANCEL, BYE, OPTIONS, PRACK, UPDATE, INFO, REFER, SUBSCRIBE, NOTIFY, MESSAGE';

/** A message that shows its receiver that it may transfer the call, whatever the other endpoint supports (RFC 3891 §6.2). */
export function withTransfersAllowed(text: string): string {
  const message = parseMessage(text);
  if (!(message instanceof SipMessage)) return text;
  const edit = new MessageEdit(message);
  const add = (header: HeaderId, ...values: string[]): void => {
    edit.setAll(header, [[...new Set([...message.list(header), ...values])].join(', ')]);
  };
  // Without Allow, every method may be tried.
  if (message.has(H.Allow)) add(H.Allow, 'REFER');
  add(H.Supported, 'replaces', 'norefersub');
  return edit.toString();
}
