import { H, MessageEdit, parseMessage, SipMessage, type HeaderId } from '../../sip/index.ts';

/** Methods that the pod relays inside a dialog, as Allow names them (RFC 3261 §20.5). */
export const ALLOW =
  'INVITE, ACK, CANCEL, BYE, OPTIONS, PRACK, UPDATE, INFO, REFER, SUBSCRIBE, NOTIFY, MESSAGE';

/**
 * Adds REFER to Allow, and `replaces` and `norefersub` to Supported. The receiver then knows that it may transfer the
 * call, whatever the other endpoint supports (RFC 3891 §6.2).
 */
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

/**
 * Option tags that the pod supports; others get 420 (RFC 3261 §8.2.2.3, §16.3 item 5). Those in the Require of a relayed
 * request are for the far end to judge.
 */
export const EXTENSIONS: readonly string[] = [
  '100rel',
  'timer',
  'replaces',
  'norefersub',
  'precondition',
  'early-session',
  'from-change',
  'histinfo',
  'join',
  'tdialog',
  'answermode',
  'privacy',
  'uui',
  'record-aware',
  'resource-priority',
];
