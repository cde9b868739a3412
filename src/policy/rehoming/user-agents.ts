import { allows } from '../../dialog/record/peer-capabilities.ts';
import type { Leg } from '../../dialog/record/record.ts';

/** The user agents, by their User-Agent or Server header, that accept an UPDATE, but keep sending to the old target. */
const IGNORE_UPDATE = /belle-sip|drachtio|jssip|linphone|ringcentral|sip\.js/i;
/** The user agents that follow an UPDATE, but may pass a re-INVITE on in another call. If that call still leads to a dead pod, they end both. */
const PASS_REINVITES_ON = /freeswitch/i;

/** Whether an UPDATE makes the endpoint of a leg send to its new target (RFC 3311 §5.1). */
export function followsUpdate(leg: Leg): boolean {
  return allows(leg, 'UPDATE') && !IGNORE_UPDATE.test(leg.userAgent);
}

/** Whether the endpoint of a leg is known to take an UPDATE better than a re-INVITE. */
export function prefersUpdate(leg: Leg): boolean {
  return PASS_REINVITES_ON.test(leg.userAgent) && followsUpdate(leg);
}
