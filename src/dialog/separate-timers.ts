import { formatSessionExpires, H, type HeaderId, type MessageEdit, type SipMessage } from '../sip/index.ts';
import type { DialogRecord, Leg } from './record/record.ts';
import { grantedTimer, hasSeparateTimers, sessionExpiresOf } from './session-timer.ts';

/*
 * A new server agrees on its session timer with the pod, and the caller keeps the one that it had. From then on, each endpoint sees only the
 * timer of its own leg, and a relayed INVITE or UPDATE refreshes both (RFC 4028 §7.4).
 */

const TIMER = 'timer';

/** Gives a relayed request the timer of the leg on which it leaves. */
export function showTimerInRequest(
  edit: MessageEdit,
  record: DialogRecord,
  to: Leg,
  request: SipMessage,
): void {
  if (!hasSeparateTimers(record) || !refreshes(request)) return;
  const sessionExpires = sessionExpiresOf(to);
  edit.setAll(H.SessionExpires, sessionExpires === undefined ? [] : [sessionExpires]);
  edit.remove(H.MinSE);
  setTimerTag(edit, request, H.Require, false);
  if (sessionExpires !== undefined) setTimerTag(edit, request, H.Supported, true);
}

/** Gives a relayed 2xx the timer that the pod grants the sender of the request. */
export function showTimerInResponse(
  edit: MessageEdit,
  record: DialogRecord,
  to: Leg,
  exchange: { request: SipMessage; response: SipMessage },
): void {
  const { request, response } = exchange;
  if (!hasSeparateTimers(record) || !refreshes(request) || response.status < 200 || response.status >= 300)
    return;
  const granted = grantedTimer(to, request);
  edit.setAll(H.SessionExpires, granted ? [formatSessionExpires(granted)] : []);
  setTimerTag(edit, response, H.Require, granted?.refresher === 'uac');
}

function refreshes({ method }: SipMessage): boolean {
  return method === 'INVITE' || method === 'UPDATE';
}

function setTimerTag(edit: MessageEdit, message: SipMessage, header: HeaderId, isListed: boolean): void {
  const tags = message.list(header).filter((tag) => tag.toLowerCase() !== TIMER);
  if (isListed) tags.push(TIMER);
  edit.setAll(header, tags.length === 0 ? [] : [tags.join(', ')]);
}
