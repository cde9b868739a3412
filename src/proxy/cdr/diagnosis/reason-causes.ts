import type { Diagnosis } from '../../../schema/reports/diagnoses.ts';
import { reasonCause } from '../../../sip/index.ts';

/** The causes of ITU-T Q.850 that are about one subscriber. GatewayPods send them with all kinds of status codes. */
const OF_SUBSCRIBER: ReadonlyMap<number, Diagnosis> = new Map([
  [1, 'wrong_number'],
  [17, 'busy'],
  [18, 'declined'],
  [19, 'declined'],
  [20, 'declined'],
  [22, 'wrong_number'],
  [28, 'wrong_number'],
]);
const CALL_REJECTED = 21;
/** From here on, the causes are failures of resources, services or the protocol. */
const FIRST_FAILURE = 32;
/** "Interworking, unspecified", which gateways also send after a normal call. */
const INTERWORKING = 127;

const MEDIA_TIMEOUT = /(?:rtp|media)[\w -]{0,12}(?:time[ _-]?out|inactivity)|no (?:rtp|media)/i;
const SESSION_EXPIRED = /session[\w -]{0,10}(?:expir|time[ _-]?out)/i;

/** What the Reason header of a refusal says about the subscriber; undefined for nothing. */
export function subscriberCauseIn(reason: string, hasRung: boolean): Diagnosis | undefined {
  const cause = reasonCause(reason, 'Q.850');
  return cause === CALL_REJECTED && hasRung ? 'declined' : OF_SUBSCRIBER.get(cause);
}

/** Whether the Reason header of a BYE says that no person has ended the call (RFC 3326). */
export function isErrorReason(reason: string): boolean {
  const [isdn, sip] = [reasonCause(reason, 'Q.850'), reasonCause(reason, 'SIP')];
  if (isdn >= FIRST_FAILURE && isdn < INTERWORKING) return true;
  return sip === 408 || sip === 488 || (sip >= 500 && sip < 600) || MEDIA_TIMEOUT.test(reason);
}

/** Whether a Reason header says that nobody has refreshed the session. */
export function isExpiryReason(reason: string): boolean {
  return SESSION_EXPIRED.test(reason);
}
