// Writes the requests that a re-homing job sends to an endpoint: the re-INVITE, UPDATE or SUBSCRIBE with its offer, and
// the PRACK or CANCEL that may follow.

import { buildCancel } from '../../dialog/messages/cancel.ts';
import { noteUsedVersion, repeatedDescription } from '../../dialog/sdp/continued-session.ts';
import { takeCSeq } from '../../dialog/messages/epoch-cseq.ts';
import { withBranch, type Hop } from '../../dialog/addresses/hop.ts';
import { buildLegRequest } from '../../dialog/messages/local-request.ts';
import { offerDuringHold, skipMissedVersions } from '../../dialog/sdp/own-offer.ts';
import { otherLeg, type Leg, type LegIndex, type Subscription } from '../../dialog/record/record.ts';
import { refreshHeaders } from '../../dialog/record/subscription.ts';
import {
  asAnswer,
  formatRAck,
  formatSessionExpires,
  H,
  parseMessage,
  sdpOf,
  SipMessage,
  type HeaderLine,
} from '../../sip/index.ts';
import { createBranch } from './branch.ts';
import type { RehomeEffect } from './effect.ts';
import { unansweredOffer } from './finish-inherited.ts';
import { mayLackDescriptions, type LegProgress, type RehomeJob } from './job.ts';
import { ruleFor } from './method.ts';
import { transactionLifeMs } from './policy.ts';

/** The hop of a new request on a leg. */
export function hopOf(job: RehomeJob, leg: LegIndex, random: () => number): Hop {
  return withBranch(job.owner.hops[leg], createBranch(random));
}

/** The session description to offer a leg: an unanswered late offer, or else the last description for it. */
function offerFor(job: RehomeJob, leg: LegIndex): string {
  const { policy, record } = job;
  // With a media relay, `Inbound` is ignored: the last description sent is the relay's version of the inbound one.
  const inbound = policy.body === 'Inbound' && !record.media ? record.legs[otherLeg(leg)].sdpReceived : '';
  return unansweredOffer(job, leg)?.open.offer ?? (inbound || record.legs[leg].sdpSent);
}

/**
 * Whether the job is to let the caller make a new offer. A media relay between the endpoints keeps their descriptions in
 * agreement by itself.
 */
export function challengesCaller(job: RehomeJob): boolean {
  return !job.record.media && !job.record.subscription && ruleFor(job, 0) === 'Challenge';
}

/**
 * Whether the next INVITE has no SDP, and so leaves the offer to the endpoint. `body: None` is ignored for SRTP without a
 * relay: the pod's answer would have to choose one of the newly offered keys (RFC 4568 §5.1.2).
 */
function asksForOffer(job: RehomeJob, { leg, reoffer }: LegProgress): boolean {
  const { policy, record } = job;
  if (reoffer || unansweredOffer(job, leg) !== undefined) return false;
  if (policy.body !== 'None') return leg === 0 && challengesCaller(job);
  return record.media !== undefined || !record.legs[leg].sdpSent.includes('\na=crypto:');
}

/** Whether a session description in this response is an offer, because the INVITE had none (RFC 3261 §13.2.1). */
export function bringsOffer({ earlyAnswer, offered }: LegProgress, response: SipMessage): boolean {
  return response.method === 'INVITE' && offered === '' && earlyAnswer === '';
}

/** The answer in the ACK or PRACK of a response: only to an offer that the INVITE left to the endpoint. */
export function answerFor(job: RehomeJob, progress: LegProgress, response: SipMessage): string {
  const offer = sdpOf(response);
  return offer !== '' && bringsOffer(progress, response)
    ? asAnswer(repeatedDescription(job.record, progress.leg), offer)
    : '';
}

/** Returns the body of the next request, and notes which description of the other party it stands for. */
function takeOffer(job: RehomeJob, progress: LegProgress): string {
  const { record } = job;
  const { leg, method } = progress;
  if (progress.direction === 'wanted') progress.direction = 'asSent';
  progress.offered = method === 'INVITE' && !asksForOffer(job, progress) ? offerFor(job, leg) : '';
  if (progress.offered === '' || unansweredOffer(job, leg) !== undefined) return progress.offered;
  // Versions are skipped here as well as in `createJob`, since an answer may have revealed a hold only afterwards.
  if (!record.continuedSession && mayLackDescriptions(job.owner)) skipMissedVersions(record);
  const wanted =
    progress.direction === 'mirrored' ? undefined : offerDuringHold(record, leg, progress.offered);
  if (wanted !== undefined) {
    progress.direction = 'wanted';
    progress.offered = record.legs[leg].sdpSent;
    return wanted;
  }
  if (record.continuedSession) progress.offered = repeatedDescription(record, leg);
  if (progress.direction === 'mirrored') noteUsedVersion(record, leg, progress.offered);
  return progress.offered;
}

/** Sends the re-homing request to a leg; undefined when an INVITE has nothing to offer. */
export function sendAttempt(
  job: RehomeJob,
  progress: LegProgress,
  nowMs: number,
  random: () => number,
): RehomeEffect | undefined {
  const { record } = job;
  const { leg, method } = progress;
  if (method === 'INVITE' && offerFor(job, leg) === '') return undefined;
  const sdp = takeOffer(job, progress);
  const hop = hopOf(job, leg, random);
  const cseq = takeCSeq(record.legs[leg], record.epoch);
  const { subscription } = record;
  const refreshed = subscription ? refreshHeaders(subscription) : sessionHeaders(record.legs[leg], progress);
  const extraHeaders = [...refreshed, ...progress.credentials];
  const text = buildLegRequest(record, leg, { method, hop, cseq, sdp, extraHeaders });
  progress.phase = 'inFlight';
  progress.dueMs = Infinity;
  progress.text = text;
  progress.cseq = cseq;
  progress.boundMs = Infinity;
  progress.cancelled = false;
  progress.lastRSeq = 0;
  progress.earlyAnswer = '';
  if (progress.firstSentMs === 0) progress.firstSentMs = nowMs;
  return { type: 'request', leg, method, text, branch: hop.branch, cseq };
}

/** Headers for an endpoint that has required a longer session interval (RFC 4028 §7.3), even if the call had none. */
function sessionHeaders({ session }: Leg, { minSeconds }: LegProgress): HeaderLine[] {
  if (minSeconds === 0) return [];
  const minSe: HeaderLine = [H.MinSE, String(minSeconds)];
  if (session) return [minSe];
  return [minSe, [H.SessionExpires, formatSessionExpires({ intervalSeconds: minSeconds, refresher: 'uas' })]];
}

/** Sends the PRACK of a reliable provisional response (RFC 3262 §4); retransmissions get none. */
export function acknowledgeProvisional(
  job: RehomeJob,
  progress: LegProgress,
  response: SipMessage,
  random: () => number,
): RehomeEffect[] {
  const rseq = Number(response.get(H.RSeq));
  if (!Number.isInteger(rseq) || rseq <= progress.lastRSeq) return [];
  progress.lastRSeq = rseq;
  const { leg } = progress;
  const hop = hopOf(job, leg, random);
  const cseq = takeCSeq(job.record.legs[leg], job.record.epoch);
  const extraHeaders: HeaderLine[] = [[H.RAck, formatRAck({ rseq, cseq: progress.cseq, method: 'INVITE' })]];
  const sdp = answerFor(job, progress, response);
  const text = buildLegRequest(job.record, leg, { method: 'PRACK', hop, cseq, sdp, extraHeaders });
  return [{ type: 'request', leg, method: 'PRACK', text, branch: hop.branch, cseq }];
}

/** Cancels an INVITE that has been ringing for too long (RFC 3261 §9.1), and waits as long again for its final response. */
export function cancelAttempt(job: RehomeJob, progress: LegProgress, nowMs: number): RehomeEffect[] {
  progress.cancelled = true;
  progress.boundMs = nowMs + transactionLifeMs(job.policy);
  const invite = parseMessage(progress.text);
  if (!(invite instanceof SipMessage)) return [];
  const text = buildCancel(invite, []);
  return [
    {
      type: 'request',
      leg: progress.leg,
      method: 'CANCEL',
      text,
      branch: invite.branch ?? '',
      cseq: progress.cseq,
    },
  ];
}

/** Tells a subscriber to subscribe again at once (RFC 6665 §4.1.3). */
export function endSubscriber(job: RehomeJob, { event }: Subscription, random: () => number): RehomeEffect {
  const { epoch, legs } = job.record;
  const hop = hopOf(job, 0, random);
  const cseq = takeCSeq(legs[0], epoch);
  const extraHeaders: HeaderLine[] = [
    [H.Event, event],
    [H.SubscriptionState, 'terminated;reason=deactivated'],
  ];
  const text = buildLegRequest(job.record, 0, { method: 'NOTIFY', hop, cseq, extraHeaders });
  return { type: 'request', leg: 0, method: 'NOTIFY', text, branch: hop.branch, cseq };
}
