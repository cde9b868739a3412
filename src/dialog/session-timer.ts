import {
  formatSessionExpires,
  H,
  parseSessionExpires,
  type SessionExpires,
  type SipMessage,
} from '../sip/index.ts';
import { hasAgent } from './first-only/agent-legs.ts';
import { changesOf } from './record/either-leg.ts';
import {
  otherLeg,
  type DialogRecord,
  type EditableLeg,
  type EditableRecord,
  type Leg,
  type LegIndex,
  type SessionTimer,
} from './record/record.ts';

/** An endpoint that gets no refresh hangs up this long before the session expires (RFC 4028 §10). */
const MARGIN_SECONDS = 32;

/** The shortest session interval (RFC 4028 §4). Endpoints that ask for less get this one. */
const SHORTEST_SECONDS = 90;

/**
 * Stores the session timer in a 2xx to an INVITE or UPDATE from the endpoint of leg `from`, on both legs. A 2xx without
 * Session-Expires ends the timer (RFC 4028 §7.2).
 */
export function noteSessionTimer(
  record: EditableRecord,
  from: LegIndex,
  success: SipMessage,
  nowMs: number,
): void {
  record.legs[from].session = sessionTimer(success, 'endpoint', nowMs);
  record.legs[otherLeg(from)].session = sessionTimer(success, 'pod', nowMs);
}

/** Whether each leg has a timer of its own, because its endpoints have not agreed on one with each other. */
export function hasSeparateTimers(record: DialogRecord): boolean {
  if (hasAgent(record)) return true;
  return (
    (record.replacement ?? record.callerReplacement) !== undefined &&
    (changesOf(record, 0) + changesOf(record, 1) > 0 || record.transfer?.hasLeft === true)
  );
}

/** Stores what a relayed INVITE or UPDATE from the endpoint of leg `from` and its 2xx mean for the timers of both legs. */
export function noteRelayedRefresh(
  record: EditableRecord,
  from: LegIndex,
  { request, response }: { request: SipMessage; response: SipMessage },
  nowMs: number,
): void {
  if (!hasSeparateTimers(record)) {
    noteSessionTimer(record, from, response, nowMs);
    return;
  }
  noteGrantedTimer(record.legs[from], request, nowMs);
  noteOwnRefresh(record.legs[otherLeg(from)], response, nowMs);
}

/** Stores the timer that the pod has granted in its 2xx to a request of a leg's endpoint. */
export function noteGrantedTimer(leg: EditableLeg, request: SipMessage, nowMs: number): void {
  leg.session = timerOf(grantedTimer(leg, request), 'endpoint', nowMs);
}

/** The timer in the pod's 2xx to a request of a leg's endpoint: the one that it asks for, or else the one that it has (RFC 4028 §9). */
export function grantedTimer({ firstOnly, session }: Leg, request: SipMessage): SessionExpires | undefined {
  if (firstOnly) return undefined;
  const asked = parseSessionExpires(request.get(H.SessionExpires) ?? '');
  const intervalSeconds = asked?.intervalSeconds ?? session?.intervalSeconds;
  if (intervalSeconds === undefined) return undefined;
  const canRefresh = request.list(H.Supported).some((tag) => tag.toLowerCase() === 'timer');
  const kept = session?.refresher === 'pod' ? 'uas' : 'uac';
  return { intervalSeconds, refresher: canRefresh ? (asked?.refresher ?? kept) : 'uas' };
}

/**
 * Stores the session timer in a 2xx to the pod's own request to this leg. Without Session-Expires the old one restarts, and the
 * pod refreshes it from now on: the endpoint has not said that it will.
 */
export function noteOwnRefresh(leg: EditableLeg, success: SipMessage, nowMs: number): void {
  if (leg.firstOnly) return;
  if (success.get(H.SessionExpires) !== undefined) leg.session = sessionTimer(success, 'pod', nowMs);
  else if (leg.session !== undefined)
    leg.session = { ...leg.session, refresher: 'pod', refreshedAtMs: nowMs };
}

/** Session-Expires of the pod's own request to this leg, which keeps the roles (RFC 4028 §7.1); undefined without a timer. */
export function sessionExpiresOf(leg: Leg): string | undefined {
  if (leg.session === undefined) return undefined;
  const { intervalSeconds, refresher } = leg.session;
  return formatSessionExpires({ intervalSeconds, refresher: refresher === 'pod' ? 'uac' : 'uas' });
}

/** When the endpoint next refreshes the session, or hangs up if the pod does not; Infinity without a timer. */
export function sessionDueAtMs(leg: Leg): number {
  return leg.session?.refresher === 'endpoint' ? halfTimeMs(leg.session) : sessionEndsAtMs(leg);
}

/**
 * When the session of a leg expires unless it is refreshed; Infinity without a timer. An interval that began before `sinceMs`
 * counts from then.
 */
export function sessionEndsAtMs({ session }: Leg, sinceMs = 0): number {
  if (session === undefined) return Infinity;
  const { intervalSeconds, refreshedAtMs } = session;
  const margin = Math.min(MARGIN_SECONDS, intervalSeconds / 3);
  return Math.max(refreshedAtMs, sinceMs) + (intervalSeconds - margin) * 1_000;
}

/**
 * When the pod has to refresh the session of a leg (RFC 4028 §10). Infinity if its endpoint does, or if the other endpoint
 * refreshes its own session in time: that refresh is relayed and counts for both legs.
 */
export function refreshDueAtMs(record: DialogRecord, index: LegIndex): number {
  const leg = record.legs[index];
  const far = record.legs[otherLeg(index)];
  if (leg.session?.refresher !== 'pod') return Infinity;
  const isRelayed = far.session?.refresher === 'endpoint' && sessionDueAtMs(far) < sessionEndsAtMs(leg);
  return isRelayed ? Infinity : halfTimeMs(leg.session);
}

function halfTimeMs({ intervalSeconds, refreshedAtMs }: SessionTimer): number {
  return refreshedAtMs + intervalSeconds * 500;
}

/**
 * The session timer in a 2xx. `requester` sent the request, and is the refresher unless the 2xx names the other party.
 */
function sessionTimer(
  success: SipMessage,
  requester: SessionTimer['refresher'],
  nowMs: number,
): SessionTimer | undefined {
  return timerOf(parseSessionExpires(success.get(H.SessionExpires) ?? ''), requester, nowMs);
}

function timerOf(
  session: SessionExpires | undefined,
  requester: SessionTimer['refresher'],
  nowMs: number,
): SessionTimer | undefined {
  if (session === undefined) return undefined;
  const responder = requester === 'pod' ? 'endpoint' : 'pod';
  return {
    intervalSeconds: Math.max(SHORTEST_SECONDS, session.intervalSeconds),
    refresher: session.refresher === 'uas' ? responder : requester,
    refreshedAtMs: nowMs,
  };
}
