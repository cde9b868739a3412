import { repeatedDescription } from '../../dialog/sdp/continued-session.ts';
import { buildLegRequest } from '../../dialog/messages/local-request.ts';
import { buildLegResponse, repeatAnswer } from '../../dialog/messages/local-response.ts';
import { acknowledge, closeRequest } from '../../dialog/record/open-request.ts';
import { otherLeg, type LegIndex, type OpenRequest } from '../../dialog/record/record.ts';
import { createBranch } from './branch.ts';
import type { RehomeEffect } from './effect.ts';
import { ackNeedsAnswer, inheritedOf, type Inherited } from './inherited.ts';
import type { RehomeJob } from './job.ts';

/** When a leg may be re-homed despite inherited exchanges; 0 for at once. */
export function heldUntilMs(job: RehomeJob, leg: LegIndex): number {
  let untilMs = 0;
  for (const inherited of job.inherited) untilMs = Math.max(untilMs, holdMs(inherited, leg));
  return untilMs;
}

function holdMs(inherited: Inherited, leg: LegIndex): number {
  const { kind, open } = inherited;
  if (kind === 'answer' && open.from === leg) return inherited.holdsMs;
  if (kind === 'answer' && ackNeedsAnswer(open)) return inherited.untilMs;
  return kind === 'ack' && open.from !== leg ? inherited.holdsMs : 0;
}

/** The first requests and responses of a new owner: it acknowledges answered INVITEs and rejects unanswered ones. */
export function beginInherited(job: RehomeJob, nowMs: number, random: () => number): RehomeEffect[] {
  if (job.inherited.length === 0) return [];
  if (job.legs.every(({ isLeftAlone }) => isLeftAlone)) {
    job.postponed = job.inherited.map(({ open }) => open);
    job.inherited = [];
    return [];
  }
  const acks = job.inherited
    .filter(({ kind, open }) => kind === 'answer' && open.cseqOut > 0 && !ackNeedsAnswer(open))
    .map(({ open }) => ackOpen(job, open, '', random));
  for (const { kind, open } of job.inherited) if (kind === 'refusal') closeRequest(job.record, open);
  return [...acks, ...retransmitInherited(job, nowMs, random)];
}

/** Begins with the postponed exchanges that are still open, once an endpoint is no longer left alone. */
export function resumeInherited(job: RehomeJob, nowMs: number, random: () => number): RehomeEffect[] {
  const { legs, policy, postponed, record } = job;
  if (postponed.length === 0 || legs.every(({ isLeftAlone }) => isLeftAlone)) return [];
  job.postponed = [];
  job.inherited = inheritedOf(record, policy, nowMs).filter(({ open }) => postponed.includes(open));
  return beginInherited(job, nowMs, random);
}

/** Retransmits inherited messages that are due and drops those that have timed out. */
export function retransmitInherited(job: RehomeJob, nowMs: number, random: () => number): RehomeEffect[] {
  const effects: RehomeEffect[] = [];
  for (const inherited of job.inherited) {
    if (inherited.nextMs > nowMs) continue;
    if (inherited.nextMs <= inherited.untilMs) effects.push(...retransmit(job, inherited, random));
    inherited.nextMs = Math.max(nowMs, inherited.nextMs) + inherited.intervalMs;
    inherited.intervalMs = Math.min(job.policy.t2Ms, inherited.intervalMs * 2);
  }
  for (const inherited of job.inherited) {
    if (inherited.nextMs > inherited.untilMs && inherited.kind === 'answer') acknowledge(inherited.open);
  }
  job.inherited = job.inherited.filter((inherited) => inherited.nextMs <= inherited.untilMs);
  return effects;
}

function retransmit(job: RehomeJob, inherited: Inherited, random: () => number): RehomeEffect[] {
  const { record } = job;
  const { kind, open } = inherited;
  const leg = open.from;
  if (kind === 'answer') {
    const text = repeatAnswer(record, open, job.owner.hops[leg]);
    return text === undefined ? [] : [{ type: 'reply', leg, text, peer: open.peer }];
  }
  if (kind === 'refusal') {
    const text = buildLegResponse(record, open, { status: 491, reason: 'Request Pending' });
    return [{ type: 'reply', leg, text, peer: open.peer }];
  }
  // The answer to the late offer is unknown; the last agreed description is the best guess.
  const sdp = ackNeedsAnswer(open) ? repeatedDescription(record, otherLeg(leg)) : '';
  return [ackOpen(job, open, sdp, random)];
}

/** The ACK of the 2xx to an inherited INVITE, for the endpoint that sent the 2xx. */
export function ackOpen(job: RehomeJob, open: OpenRequest, sdp: string, random: () => number): RehomeEffect {
  const leg = otherLeg(open.from);
  const hop = { ...job.owner.hops[leg], branch: createBranch(random) };
  const text = buildLegRequest(job.record, leg, { method: 'ACK', hop, cseq: open.cseqOut, sdp });
  return { type: 'ack', leg, text };
}

/** The inherited 2xx whose late offer the endpoint of this leg has not answered; undefined when there is none. */
export function unansweredOffer(job: RehomeJob, leg: LegIndex): Inherited | undefined {
  return job.inherited.find(
    ({ kind, open }) => kind === 'answer' && open.from === leg && ackNeedsAnswer(open),
  );
}

/** Stops retransmitting a 2xx to this leg: its endpoint has proven that it received it. */
export function stopRetransmitting(job: RehomeJob, leg: LegIndex): void {
  for (const { kind, open } of job.inherited) {
    if (kind === 'answer' && open.from === leg && !ackNeedsAnswer(open)) acknowledge(open);
  }
  dropAcknowledged(job);
}

/** Drops each 2xx whose ACK has arrived. */
export function dropAcknowledged(job: RehomeJob): void {
  if (job.inherited.length === 0) return;
  job.inherited = job.inherited.filter(({ kind, open }) => !(kind === 'answer' && open.acked));
}
