// The state machine that re-homes one call after a takeover. It takes one event at a time, moves each leg through the
// phases of `LegPhase`, and returns the effects for its caller to perform. It does no I/O.

import { isSpared } from '../../dialog/first-only/agent-legs.ts';
import { noteInCall, provesAlive } from '../../dialog/record/last-alive.ts';
import { isBusy } from '../../dialog/record/open-request.ts';
import type { LegIndex } from '../../dialog/record/record.ts';
import { sessionDueAtMs } from '../../dialog/session-timer.ts';
import { flat, H, sdpOf, type SipMessage } from '../../sip/index.ts';
import { acknowledgeProvisional, cancelAttempt, challengesCaller, sendAttempt } from './attempt.ts';
import type { RehomeEffect } from './effect.ts';
import type { RehomeEvent } from './event.ts';
import {
  beginInherited,
  dropAcknowledged,
  heldUntilMs,
  resumeInherited,
  retransmitInherited,
  unansweredOffer,
} from './finish-inherited.ts';
import { forgetEndpoint, isHome, type JobContext, type LegProgress, type RehomeJob } from './job.ts';
import { repeatLastAcks } from './lost-acks.ts';
import { methodFor } from './method.ts';
import { failAttempt, loseDialog, refuse, silence, spare } from './outcome.ts';
import { transactionLifeMs } from './policy.ts';
import { acknowledgeSuccess, markHome, succeed } from './success.ts';
import { prefersUpdate } from './user-agents.ts';

/** Wait in ms while an offer of an endpoint is in progress. */
const BUSY_MS = 500;

/** Applies an event to a job, in place, and returns its effects. `random` returns a number from 0 up to but excluding 1. */
export function next(
  job: RehomeJob,
  event: RehomeEvent,
  nowMs: number,
  random: () => number,
): RehomeEffect[] {
  const wasInFlight = [job.legs[0].phase === 'inFlight', job.legs[1].phase === 'inFlight'];
  dropAcknowledged(job);
  const effects = react(job, event, { nowMs, random });
  if (job.state === 'active') effects.push(...resumeInherited(job, nowMs, random), ...queueDue(job, nowMs));
  for (const progress of job.legs) {
    if (job.state === 'over' && progress.phase === 'inFlight') progress.phase = 'held';
    if (wasInFlight[progress.leg] === true && progress.phase !== 'inFlight') effects.push(release(progress));
  }
  if (job.state === 'active' && isFinished(job)) {
    job.state = 'done';
    effects.push({ type: 'done' });
  }
  job.wakeAtMs = wakeAt(job);
  return effects;
}

/**
 * Status code with which an INVITE or UPDATE from leg `from` must be rejected: 491 while the job has a request in flight on
 * either leg, or while the endpoint still has to answer a late offer (RFC 3261 §14.2). Undefined when it may pass.
 */
export function refusesPeer(job: RehomeJob, from: LegIndex, method: string): 491 | undefined {
  if (job.state !== 'active' || (method !== 'INVITE' && method !== 'UPDATE')) return undefined;
  const inFlight = job.legs.some(({ phase }) => phase === 'inFlight');
  return inFlight || unansweredOffer(job, from) !== undefined ? 491 : undefined;
}

function react(job: RehomeJob, event: RehomeEvent, context: JobContext): RehomeEffect[] {
  if (event.type === 'response') return onResponse(job, event, context);
  if (job.state !== 'active') return onLate(job, event);
  switch (event.type) {
    case 'begin':
      return beginInherited(job, context.nowMs, context.random);
    case 'go':
      return onGo(job, job.legs[event.leg], context);
    case 'time':
      return onTime(job, context);
    case 'silence':
      return onSilence(job, event, context);
    case 'proved':
      return onProved(job, event.leg, context.nowMs);
    case 'awaited':
      return onAwaited(job, event, context);
    case 'relay':
      onRelay(job, event.reoffers);
      return [];
    case 'refresh':
      job.legs[event.leg].reoffer = true;
      return [];
    case 'gone':
      forgetEndpoint(job, event.leg);
      return [];
    case 'stop':
      job.state = 'over';
      job.inherited = [];
      return [];
  }
}

/** Handles an event after the job has finished. A pacing slot that is granted now is released at once. */
function onLate(job: RehomeJob, event: RehomeEvent): RehomeEffect[] {
  return event.type === 'go' ? [release(job.legs[event.leg])] : [];
}

function onGo(job: RehomeJob, progress: LegProgress, context: JobContext): RehomeEffect[] {
  if (progress.phase !== 'queued') return [release(progress)];
  if (progress.isLeftAlone || hasNewOffer(job)) {
    progress.phase = 'waiting';
    progress.dueMs = context.nowMs + BUSY_MS;
    return [release(progress)];
  }
  if (isSpared(job.record.legs[progress.leg])) return [release(progress), ...spare(job, progress, context)];
  if (progress.reoffer || progress.tookUpdate) progress.method = 'INVITE';
  else if (!progress.triedOtherMethod) progress.method = methodFor(job, progress.leg);
  const request = sendAttempt(job, progress, context.nowMs, context.random);
  if (request === undefined) return [release(progress), ...refuse(job, progress, 0, context)];
  // An offer during a hold uses up an SDP version. The record is replicated, so that the next owner does not reuse it.
  const saves: RehomeEffect[] = progress.direction === 'asSent' ? [] : [{ type: 'changed' }];
  return [...saves, ...repeatLastAcks(job, progress.leg, context), request];
}

/** Whether an endpoint has an offer in progress that is not inherited. */
function hasNewOffer(job: RehomeJob): boolean {
  if (!isBusy(job.record)) return false;
  const inherited = new Set(job.inherited.map(({ open }) => open));
  return isBusy({ ...job.record, open: job.record.open.filter((open) => !inherited.has(open)) });
}

function onResponse(
  job: RehomeJob,
  event: Extract<RehomeEvent, { type: 'response' }>,
  context: JobContext,
): RehomeEffect[] {
  const { message, othersReached, credentials } = event;
  const progress = job.legs[event.leg];
  const { method, status } = message;
  const success = status >= 200 && status < 300;
  const own = isToOwnRequest(job, progress, message);
  if (own && provesAlive(status)) noteInCall(job.record.legs[event.leg], context.nowMs);
  // Even a late 2xx proves that the endpoint has this pod as its target.
  if (own && success && progress.phase !== 'home') return succeed(job, progress, message, context);
  if (!own || progress.phase !== 'inFlight') {
    // RFC 3261 §13.2.2.4: every 2xx gets an ACK, also one to an INVITE of the dead owner.
    return success && method === 'INVITE' ? acknowledgeSuccess(job, progress, message, context.random) : [];
  }
  if (status < 200) return onProvisional(job, progress, message, context);
  return failAttempt(job, progress, message, { ...context, othersReached, credentials });
}

function isToOwnRequest(job: RehomeJob, progress: LegProgress, { cseq, method }: SipMessage): boolean {
  return job.state === 'active' && progress.cseq === cseq && progress.method === method;
}

function onProvisional(
  job: RehomeJob,
  progress: LegProgress,
  response: SipMessage,
  { nowMs, random }: JobContext,
): RehomeEffect[] {
  if (progress.method !== 'INVITE') return [];
  if (progress.boundMs === Infinity) progress.boundMs = nowMs + transactionLifeMs(job.policy);
  if (response.get(H.RSeq) === undefined) return [];
  const effects = acknowledgeProvisional(job, progress, response, random);
  progress.earlyAnswer = flat(sdpOf(response)) || progress.earlyAnswer;
  return effects;
}

function onTime(job: RehomeJob, context: JobContext): RehomeEffect[] {
  const effects = retransmitInherited(job, context.nowMs, context.random);
  for (const progress of job.legs) {
    if (progress.phase !== 'inFlight' || progress.boundMs > context.nowMs) continue;
    if (progress.cancelled) effects.push(...silence(job, progress, { ...context, othersReached: false }));
    else effects.push(...cancelAttempt(job, progress, context.nowMs));
  }
  return effects;
}

function onSilence(
  job: RehomeJob,
  event: Extract<RehomeEvent, { type: 'silence' }>,
  context: JobContext,
): RehomeEffect[] {
  const progress = job.legs[event.leg];
  // After a CANCEL the job waits for the INVITE's final response until `boundMs`.
  if (progress.phase !== 'inFlight' || progress.cseq !== event.cseq || progress.cancelled) return [];
  // After a provisional response, the 2xx may have been lost with a connection. The next attempt acknowledges it first.
  if (progress.boundMs < Infinity) job.lastInvites[event.leg] = { cseq: event.cseq, atMs: context.nowMs };
  return silence(job, progress, { ...context, othersReached: event.othersReached });
}

function onAwaited(
  job: RehomeJob,
  { isBack, leg }: Extract<RehomeEvent, { type: 'awaited' }>,
  context: JobContext,
): RehomeEffect[] {
  const progress = job.legs[leg];
  if (!isBack) return loseDialog(job, progress, { status: 408, reason: 'Not reconnected' }, context);
  if (progress.phase === 'waiting') progress.dueMs = context.nowMs;
  progress.silences = 0;
  progress.firstSentMs = 0;
  return [];
}

/** The endpoint already sends to this pod: an attempt that has not been sent is not needed. */
function onProved(job: RehomeJob, leg: LegIndex, nowMs: number): RehomeEffect[] {
  const progress = job.legs[leg];
  const { home } = job.record.legs[leg];
  const known = progress.phase === 'home' || progress.proved;
  progress.proved = true;
  if (progress.phase !== 'inFlight' && !progress.reoffer) progress.phase = 'home';
  if (known && home.epoch === job.owner.epoch) return [];
  markHome(job, leg, nowMs);
  return [{ type: 'changed' }, { type: 'home', leg, by: 'endpoint' }];
}

/** The legs to reoffer get a re-INVITE at once, whatever they were waiting for. The other one needs none if it is home. */
function onRelay(job: RehomeJob, reoffers: readonly LegIndex[] | undefined): void {
  job.relayDueMs = 0;
  if (!reoffers) return;
  for (const progress of job.legs) {
    progress.reoffer = reoffers.includes(progress.leg);
    if (progress.phase !== 'waiting') continue;
    progress.phase = progress.reoffer || !isHome(job.record.legs[progress.leg], job.owner) ? 'held' : 'home';
  }
}

/** Queues the legs whose wait is over. */
function queueDue(job: RehomeJob, nowMs: number): RehomeEffect[] {
  const effects: RehomeEffect[] = [];
  for (const progress of job.legs) {
    if (progress.phase === 'home' && progress.reoffer) progress.phase = 'held';
    if (progress.phase === 'held') {
      progress.phase = 'waiting';
      progress.dueMs = nowMs;
    }
    if (progress.phase !== 'waiting' || readyMs(job, progress) > nowMs) continue;
    progress.phase = 'queued';
    progress.dueMs = Infinity;
    const leg = job.record.legs[progress.leg];
    progress.peer = leg.peer;
    // Subscriptions, and legs that were asked before, go after all others.
    const isFirst = progress.cseq === 0 && !job.record.subscription;
    const dueAtMs = isFirst ? Math.min(sessionDueAtMs(leg), Number.MAX_SAFE_INTEGER) : Infinity;
    effects.push({ type: 'queue', leg: progress.leg, peer: leg.peer, dueAtMs });
  }
  return effects;
}

/** Whether the callee's request waits for the offer that the caller is asked for: as long as its first attempt lasts. */
function awaitsOffer(job: RehomeJob, { leg }: LegProgress): boolean {
  const [caller] = job.legs;
  const isFirst = caller.glares + caller.silences + caller.refusals === 0 && !caller.isReported;
  return leg === 1 && challengesCaller(job) && !caller.isLeftAlone && caller.phase !== 'home' && isFirst;
}

/** When a waiting leg may be queued: after its own wait, the exchanges that hold it, and the offer that it is to get. */
function readyMs(job: RehomeJob, progress: LegProgress): number {
  return progress.isLeftAlone || awaitsOffer(job, progress)
    ? Infinity
    : Math.max(progress.dueMs, relayWaitMs(job, progress), heldUntilMs(job, progress.leg));
}

/**
 * Until when a leg waits for the call's new media relay. An endpoint that passes re-INVITEs on gets its UPDATE at once,
 * so that its other calls are home before the re-INVITE with the new relay comes.
 */
function relayWaitMs(job: RehomeJob, { leg }: LegProgress): number {
  if (job.relayDueMs === 0) return 0;
  return prefersUpdate(job.record.legs[leg]) && methodFor(job, leg) === 'UPDATE' ? 0 : job.relayDueMs;
}

function legWakesAt(job: RehomeJob, progress: LegProgress): number {
  if (progress.phase === 'inFlight') return progress.boundMs;
  return progress.phase === 'waiting' ? readyMs(job, progress) : Infinity;
}

function release({ leg, peer }: LegProgress): RehomeEffect {
  return { type: 'release', leg, peer };
}

function isFinished(job: RehomeJob): boolean {
  return job.inherited.length === 0 && job.legs.every(({ phase }) => phase === 'home');
}

function wakeAt(job: RehomeJob): number {
  if (job.state !== 'active') return Infinity;
  let atMs = Math.min(legWakesAt(job, job.legs[0]), legWakesAt(job, job.legs[1]));
  for (const { nextMs } of job.inherited) atMs = Math.min(atMs, nextMs);
  return atMs;
}
