import { contactUri } from '../../dialog/addresses/contact-uri.ts';
import { keepsSession } from '../../dialog/first-only/agent-legs.ts';
import { noteHoldInAnswer } from '../../dialog/sdp/holds.ts';
import { hasStableContact } from '../../dialog/addresses/hop.ts';
import { buildLegRequest } from '../../dialog/messages/local-request.ts';
import { acknowledge } from '../../dialog/record/open-request.ts';
import { noteCapabilities } from '../../dialog/record/peer-capabilities.ts';
import { otherLeg, type LegIndex } from '../../dialog/record/record.ts';
import { noteOwnRefresh } from '../../dialog/session-timer.ts';
import { changesSession, flat, sdpOf, widensDirection, type SipMessage } from '../../sip/index.ts';
import { answerFor, hopOf } from './attempt.ts';
import type { RehomeEffect } from './effect.ts';
import { ackOpen, dropAcknowledged, unansweredOffer, stopRetransmitting } from './finish-inherited.ts';
import { ackNeedsAnswer } from './inherited.ts';
import type { JobContext, LegProgress, RehomeJob } from './job.ts';
import { repeatLastAcks } from './lost-acks.ts';
import { ruleFor } from './method.ts';

/** How often a changed answer is offered to the other leg. The limit stops endpoints that change it every time. */
const ROUNDS = 2;

/** How long after a 2xx to an UPDATE the endpoint gets a re-INVITE, unless it has sent something to this pod, in ms. */
const PROOF_MS = 5_000;

/** A 2xx counts as recent for this share of the 64*T1 during which it is retransmitted. */
const RECENT_SHARE = 1 / 8;

/** Handles a 2xx to a leg's request. */
export function succeed(
  job: RehomeJob,
  progress: LegProgress,
  success: SipMessage,
  { nowMs, random }: JobContext,
): RehomeEffect[] {
  const leg = job.record.legs[progress.leg];
  leg.remoteTarget = contactUri(success, leg.remoteTarget);
  noteCapabilities(leg, success);
  noteOwnRefresh(leg, success, nowMs);
  // The ACK of a recent 2xx is sent once more, so that one lost ACK does not end the call. The former owner may have
  // seen no retransmission of that 2xx at all.
  const effects = repeatLastAcks(job, progress.leg, { nowMs, random }, RECENT_SHARE);
  job.lastInvites[progress.leg] = undefined;
  const answer = sdpOf(success) || progress.earlyAnswer;
  const hasDroppedHold = progress.direction === 'wanted' && widensDirection(answer, leg.sdpReceived);
  if (progress.method === 'INVITE') {
    leg.lastInvite = { cseq: success.cseq, atMs: nowMs };
    effects.push(...acknowledgeSuccess(job, progress, success, random));
    if (hasDroppedHold) keepHold(job, progress, answer);
    else effects.push(...takeAnswer(job, progress, answer, random));
    progress.offered ||= leg.sdpSent;
    if (!progress.reoffer) leg.sdpSent = progress.offered;
  }
  dropInheritedAcks(job, progress.leg);
  progress.phase = 'home';
  progress.text = '';
  progress.reoffer = hasDroppedHold || (progress.reoffer && progress.offered !== leg.sdpSent);
  if (progress.method === 'INVITE') leg.isOfferDue = progress.reoffer;
  progress.glares = 0;
  progress.silences = 0;
  progress.firstSentMs = 0;
  progress.refusals = 0;
  progress.isReported = false;
  progress.waitedOnRequest = false;
  progress.triedOtherMethod = false;
  progress.credentials = [];
  progress.challenges = 0;
  if (needsProof(job, progress)) {
    progress.phase = 'waiting';
    progress.dueMs = nowMs + PROOF_MS;
    progress.tookUpdate = true;
    return [...effects, { type: 'changed' }];
  }
  if (progress.method === 'SUBSCRIBE') markHome(job, otherLeg(progress.leg), nowMs);
  markHome(job, progress.leg, nowMs);
  return [...effects, { type: 'changed' }, { type: 'home', leg: progress.leg, by: progress.method }];
}

/**
 * Whether the endpoint may go on sending to the old target: some do although they accept an UPDATE. Without a session
 * description there is no re-INVITE that could make sure, and with a stable Contact the old target is the new one.
 */
function needsProof(job: RehomeJob, { leg, method, proved }: LegProgress): boolean {
  if (method !== 'UPDATE' || proved || ruleFor(job, leg) !== 'Auto') return false;
  return job.record.legs[leg].sdpSent !== '' && !hasStableContact(job.record.legs[leg]);
}

/** Records that the endpoint of a leg sends to this pod. */
export function markHome(job: RehomeJob, index: LegIndex, nowMs: number): void {
  const leg = job.record.legs[index];
  leg.home = { pod: job.owner.pod, epoch: job.owner.epoch };
  leg.rehomeResult = { state: 'settled', status: 0, sinceMs: nowMs, attempts: 0 };
  stopRetransmitting(job, index);
}

/**
 * The ACK of a 2xx to an INVITE of this pod or of the dead owner. Retransmissions of the 2xx get the same ACK. There is none
 * while the answer that it must carry is missing.
 */
export function acknowledgeSuccess(
  job: RehomeJob,
  progress: LegProgress,
  success: SipMessage,
  random: () => number,
): RehomeEffect[] {
  const { record } = job;
  const { cseq } = success;
  const open = record.open.find(({ from, cseqOut }) => from !== progress.leg && cseqOut === cseq);
  if (open !== undefined && ackNeedsAnswer(open)) return [];
  if (progress.ack?.cseq !== cseq) {
    const hop = hopOf(job, progress.leg, random);
    const sdp =
      open?.lateOffer === true ? record.legs[progress.leg].sdpSent : answerFor(job, progress, success);
    // RFC 3261 §13.2.2.4: the ACK has the credentials of the INVITE.
    const extraHeaders = progress.cseq === cseq ? progress.credentials : [];
    progress.ack = {
      cseq,
      text: buildLegRequest(record, progress.leg, { method: 'ACK', hop, cseq, sdp, extraHeaders }),
    };
  }
  return [{ type: 'ack', leg: progress.leg, text: progress.ack.text }];
}

/**
 * Handles an endpoint that has dropped its own hold in its answer, as some do. The other party is not told. Instead, the
 * endpoint is offered the mirror of its hold, which restores the hold.
 */
function keepHold({ record }: RehomeJob, progress: LegProgress, answer: string): void {
  record.legs[progress.leg].sdpReceived = flat(answer);
  progress.direction = 'mirrored';
}

/** Stores the answer of an endpoint. It answers an inherited late offer, or is offered to the other leg if it changed. */
function takeAnswer(
  job: RehomeJob,
  progress: LegProgress,
  answer: string,
  random: () => number,
): RehomeEffect[] {
  const leg = job.record.legs[progress.leg];
  const far = job.record.legs[otherLeg(progress.leg)];
  const late = unansweredOffer(job, progress.leg);
  if (answer === '') return [];
  noteHoldInAnswer(job.record, progress.leg, progress.offered, answer);
  const known = leg.sdpReceived;
  if (answer !== known) leg.sdpReceived = flat(answer);
  if (late !== undefined) {
    leg.sdpSent = progress.offered;
    far.sdpReceived = progress.offered;
    far.sdpSent = leg.sdpReceived;
    const ack = ackOpen(job, late.open, leg.sdpReceived, random);
    acknowledge(late.open);
    dropAcknowledged(job);
    return [ack];
  }
  const told = progress.direction === 'mirrored' ? far.sdpSent : known;
  if (keepsSession(far, answer)) return [];
  if (told !== '' && isNewToOther(job, progress, answer, told) && job.rounds < ROUNDS) {
    job.rounds++;
    far.sdpSent = leg.sdpReceived;
    far.isOfferDue = true;
    job.legs[otherLeg(progress.leg)].reoffer = true;
  }
  return [];
}

/** Whether the other endpoint must learn of a description. An offer that the pod has asked for may list more than both have agreed on. */
function isNewToOther(job: RehomeJob, { offered }: LegProgress, description: string, known: string): boolean {
  const isOffer = offered === '' && job.policy.body === 'None';
  return isOffer ? changesSession(known, description) : changesSession(description, known);
}

/**
 * Stops the inherited ACKs to a leg. An endpoint that has accepted a new INVITE no longer waits for the ACK of the old
 * one.
 */
function dropInheritedAcks(job: RehomeJob, leg: LegIndex): void {
  job.inherited = job.inherited.filter(({ kind, open }) => !(kind === 'ack' && open.from !== leg));
}
