// Decides what follows when a re-homing request is rejected or gets no response: another attempt, now or after a wait,
// the other method, or the end of the call.

import { skipLostMove } from '../../dialog/messages/epoch-cseq.ts';
import { hasStableContact } from '../../dialog/addresses/hop.ts';
import { otherLeg } from '../../dialog/record/record.ts';
import { H, parseDeltaSeconds, type HeaderLine, type SipMessage } from '../../sip/index.ts';
import { endSubscriber, sendAttempt } from './attempt.ts';
import { glareWaitMs, isTemporary, refusedWaitMs, unreachedWaitMs } from './back-off.ts';
import type { RehomeEffect } from './effect.ts';
import { uncopiedInvites } from './inherited.ts';
import type { JobContext, LegProgress, RehomeJob } from './job.ts';
import { repeatLastAcks } from './lost-acks.ts';
import { ruleFor } from './method.ts';
import { markHome } from './success.ts';
import { followsUpdate } from './user-agents.ts';

/** Number of 491 responses that are retried before the next one counts as a rejection. */
const GLARES = 5;
/** After this many 500s, the CSeq is raised once. A former owner has lost its lease by then. */
const OUT_OF_ORDER = 3;
/** Challenges answered for one request: one of a proxy, one of the endpoint, and one for an expired nonce. */
const CHALLENGES = 3;
/** A call ends after this many attempts without a response and at least this time, if the listener reaches other peers. */
const SILENCES = 3;
const SILENT_MS = 60_000;
/** By this time after a 2xx, in multiples of T1, its sender has retransmitted it twice if the ACK was lost. */
const ACK_REPAIRED_AFTER = 4;

/** Shortest and longest wait for a Retry-After. */
const SHORTEST_WAIT_MS = 1_000;
const LONGEST_WAIT_MS = 60_000;

/** Handles a final response other than 2xx to a leg's request. */
export function failAttempt(
  job: RehomeJob,
  progress: LegProgress,
  response: SipMessage,
  context: JobContext & { othersReached: boolean; credentials: readonly HeaderLine[] | undefined },
): RehomeEffect[] {
  const { status } = response;
  const repeat = answerChallenge(job, progress, context);
  if (repeat !== undefined) return [repeat];
  if (status === 481) return unknownDialog(job, progress, context);
  if (status === 408) return silence(job, progress, context);
  progress.silences = 0;
  progress.firstSentMs = 0;
  if (progress.proved && !progress.reoffer) return endProved(progress);
  // A notifier may ask for the password of the subscriber, who has to subscribe again then.
  if (progress.method === 'SUBSCRIBE' && status < 500 && status !== 491)
    return loseDialog(job, progress, { status, reason: 'Refresh refused' }, context);
  if (status === 491) acknowledgeUncopied(job, context.nowMs);
  const waitMs =
    status === 491
      ? glareWait(job, progress, context)
      : requestedWait(job, progress, response, context.nowMs);
  if (waitMs !== undefined) return waitFor(progress, context.nowMs + waitMs);
  return [...raiseCSeq(job, progress, response), ...refuse(job, progress, status, context)];
}

/**
 * Skips CSeq numbers after repeated 500s, since the endpoint may have seen a higher CSeq than any copy has (protocol
 * §8).
 */
function raiseCSeq({ record }: RehomeJob, progress: LegProgress, response: SipMessage): RehomeEffect[] {
  if (response.status !== 500 || response.get(H.RetryAfter) !== undefined || progress.reoffer) return [];
  if (++progress.outOfOrder !== OUT_OF_ORDER) return [];
  skipLostMove(record.legs[progress.leg]);
  return [{ type: 'changed' }];
}

/**
 * After a 491, schedules ACKs for the INVITEs that the copy may lack. The 491 shows that an INVITE is pending: the dead
 * owner may have relayed it, and an endpoint may still wait for the ACK of its 2xx.
 */
function acknowledgeUncopied(job: RehomeJob, nowMs: number): void {
  if (job.formerCSeqs) job.inherited.push(...uncopiedInvites(job.record, job.formerCSeqs, job.policy, nowMs));
  job.formerCSeqs = undefined;
}

/** Sends the request again with credentials and the next CSeq number (RFC 3261 §22.2); undefined without credentials. */
function answerChallenge(
  job: RehomeJob,
  progress: LegProgress,
  { credentials, nowMs, random }: JobContext & { credentials: readonly HeaderLine[] | undefined },
): RehomeEffect | undefined {
  if (credentials === undefined || progress.challenges >= CHALLENGES) return undefined;
  progress.challenges++;
  progress.credentials = credentials;
  return sendAttempt(job, progress, nowMs, random);
}

/** Handles a request that got no response or could not be sent. */
export function silence(
  job: RehomeJob,
  progress: LegProgress,
  context: JobContext & { othersReached: boolean },
): RehomeEffect[] {
  const { nowMs, othersReached } = context;
  progress.silences++;
  const silentMs = nowMs - progress.firstSentMs;
  if (othersReached && progress.silences >= SILENCES && silentMs >= SILENT_MS) {
    return loseDialog(job, progress, { status: 408, reason: 'Unreached at re-home' }, context);
  }
  if (progress.proved && !progress.reoffer) return endProved(progress);
  const kept = keep(job, progress, { state: 'unreached', status: 408, reason: 'no answer' }, nowMs);
  return [...waitFor(progress, nowMs + unreachedWaitMs(progress.silences)), ...kept];
}

/**
 * Handles a rejection: the leg is tried again later or, once under `Auto` and `UpdateFirst`, immediately with the other method. If something
 * that the endpoint sent to the dead pod may be the cause, it is tried again soon.
 */
export function refuse(
  job: RehomeJob,
  progress: LegProgress,
  status: number,
  context: JobContext,
): RehomeEffect[] {
  const { nowMs, random } = context;
  progress.waitedOnRequest = false;
  progress.credentials = [];
  progress.challenges = 0;
  const leg = job.record.legs[progress.leg];
  // An agent gets one re-INVITE for a new relay, and no other method.
  const isLast = leg.firstOnly !== undefined && leg.isOfferDue && status !== 491;
  const mayPass = !isLast && isTemporary(status, nowMs - job.beganMs);
  if (!mayPass && !needsRequest(job, progress)) return settle(job, progress, nowMs);
  if (isLast) {
    leg.isOfferDue = progress.reoffer = false;
  } else if (mayTryOtherMethod(job, progress, status)) {
    progress.glares = 0;
    progress.triedOtherMethod = true;
    progress.method = progress.method === 'INVITE' ? 'UPDATE' : 'INVITE';
    return waitFor(progress, nowMs);
  }
  const reason = status === 0 ? 'no description to offer' : `refused with ${String(status)}`;
  const why = { state: 'refused', status, reason } as const;
  if (!mayPass) {
    progress.glares = 0;
    progress.refusals++;
    return [
      ...waitFor(progress, nowMs + refusedWaitMs(progress.refusals)),
      ...keep(job, progress, why, nowMs),
    ];
  }
  // A refusal that is probably temporary is reported only once, however often it is repeated.
  const kept = progress.isReported ? [] : keep(job, progress, why, nowMs);
  progress.isReported = true;
  return [...waitFor(progress, nowMs + glareWaitMs(leg.endpointChoseCallId, true, random)), ...kept];
}

/**
 * Whether the endpoint has to accept a request. With a stable Contact it reaches this pod anyway, so only for a new
 * offer.
 */
function needsRequest({ record }: RehomeJob, { leg, reoffer }: LegProgress): boolean {
  return reoffer || !hasStableContact(record.legs[leg]);
}

function settle(job: RehomeJob, progress: LegProgress, nowMs: number): RehomeEffect[] {
  progress.phase = 'home';
  markHome(job, progress.leg, nowMs);
  return [{ type: 'changed' }, { type: 'home', leg: progress.leg, by: 'endpoint' }];
}

/**
 * Settles the leg of an agent without a request. It only gets its ACK again if the former owner has failed too soon to
 * notice a loss of that ACK.
 */
export function spare(job: RehomeJob, progress: LegProgress, context: JobContext): RehomeEffect[] {
  const leg = job.record.legs[progress.leg];
  const mayLackAck =
    Math.max(leg.aliveMs, leg.attendedMs) - (leg.lastInvite?.atMs ?? 0) <
    ACK_REPAIRED_AFTER * job.policy.t1Ms;
  const acks = mayLackAck ? repeatLastAcks(job, progress.leg, context) : [];
  // A BYE that the agent has sent meanwhile is retransmitted to this pod.
  leg.isUnconfirmed = false;
  progress.reoffer = false;
  return [...acks, ...settle(job, progress, context.nowMs)];
}

/** Lets the leg wait until `dueMs`, without a pacing slot. */
function waitFor(progress: LegProgress, dueMs: number): RehomeEffect[] {
  progress.phase = 'waiting';
  progress.dueMs = dueMs;
  return [];
}

/** The endpoint has meanwhile proven that it sends to this pod, so that no further attempt is needed. */
function endProved(progress: LegProgress): RehomeEffect[] {
  progress.phase = 'home';
  return [];
}

function mayTryOtherMethod(job: RehomeJob, progress: LegProgress, status: number): boolean {
  const { leg, method, tookUpdate, triedOtherMethod } = progress;
  if (triedOtherMethod || tookUpdate || status < 400 || status >= 600) return false;
  const rule = ruleFor(job, leg);
  if (method === 'UPDATE') return rule === 'Auto' || rule === 'UpdateFirst';
  return method === 'INVITE' && rule === 'Auto' && followsUpdate(job.record.legs[leg]);
}

function glareWait(job: RehomeJob, progress: LegProgress, { random }: JobContext): number | undefined {
  progress.glares++;
  const { endpointChoseCallId } = job.record.legs[progress.leg];
  return progress.glares > GLARES ? undefined : glareWaitMs(endpointChoseCallId, false, random);
}

/**
 * The wait that the response requests: none for a longer interval (422), Retry-After for 500 and 503. Granted once, or for
 * as long as the endpoint may be waiting for the dead pod.
 */
function requestedWait(
  job: RehomeJob,
  progress: LegProgress,
  response: SipMessage,
  nowMs: number,
): number | undefined {
  if (response.status === 422) return longerInterval(job, progress, response) ? 0 : undefined;
  const seconds = parseDeltaSeconds(response.get(H.RetryAfter) ?? '');
  const { status } = response;
  const mayWait = !progress.waitedOnRequest || isTemporary(status, nowMs - job.beganMs);
  if ((status !== 500 && status !== 503) || seconds === undefined || !mayWait) return undefined;
  progress.waitedOnRequest = true;
  return Math.min(LONGEST_WAIT_MS, Math.max(SHORTEST_WAIT_MS, seconds * 1_000));
}

/** RFC 4028 §7.3: raises the session interval to the Min-SE of the response; the next attempt carries Min-SE too. */
function longerInterval(job: RehomeJob, progress: LegProgress, response: SipMessage): boolean {
  const least = parseDeltaSeconds(response.get(H.MinSE) ?? '') ?? 0;
  const leg = job.record.legs[progress.leg];
  if (progress.minSeconds > 0 || least === 0) return false;
  progress.minSeconds = least;
  leg.session &&= { ...leg.session, intervalSeconds: Math.max(leg.session.intervalSeconds, least) };
  return true;
}

function keep(
  job: RehomeJob,
  progress: LegProgress,
  why: { state: 'refused' | 'unreached'; status: number; reason: string },
  nowMs: number,
): RehomeEffect[] {
  const leg = job.record.legs[progress.leg];
  const sinceMs = leg.rehomeResult.state === why.state ? leg.rehomeResult.sinceMs : nowMs;
  leg.rehomeResult = {
    state: why.state,
    status: why.status,
    sinceMs,
    attempts: leg.rehomeResult.attempts + 1,
  };
  return [
    { type: 'changed' },
    { type: 'kept', leg: progress.leg, rehomeResult: { ...leg.rehomeResult }, reason: why.reason },
  ];
}

/** Ends a call on both legs, because of the endpoint of one. */
export function loseDialog(
  job: RehomeJob,
  progress: LegProgress,
  cause: { status: number; reason: string },
  { random }: JobContext,
): RehomeEffect[] {
  const { leg } = progress;
  const { subscription } = job.record;
  job.state = 'over';
  if (subscription)
    return [endSubscriber(job, subscription, random), { type: 'ended', leg, ...cause, byes: [] }];
  // After a 481, the endpoint has no dialog to end.
  return [{ type: 'ended', leg, ...cause, byes: cause.status === 481 ? [otherLeg(leg)] : [0, 1] }];
}

/**
 * Handles a 481, which ends the call. For a leg that is left alone, it counts only as silence: a site that is heard again
 * may be about to report that it has replaced this server.
 */
function unknownDialog(
  job: RehomeJob,
  progress: LegProgress,
  context: JobContext & { othersReached: boolean },
): RehomeEffect[] {
  if (progress.isLeftAlone) return silence(job, progress, context);
  return loseDialog(job, progress, { status: 481, reason: 'Re-home refused' }, context);
}
