import { buildLegRequest } from '../../dialog/messages/local-request.ts';
import type { LegIndex } from '../../dialog/record/record.ts';
import { hopOf } from './attempt.ts';
import type { RehomeEffect } from './effect.ts';
import type { JobContext, RehomeJob } from './job.ts';
import { transactionLifeMs } from './policy.ts';

/**
 * Builds the ACKs that an endpoint may still be waiting for after a takeover (RFC 3261 §13.3.1.4). If the original ACK was lost, the
 * endpoint retransmits its 2xx to the former owner, so the new owner has to resend the ACK unasked. An INVITE is too old for this after
 * the fraction `share` of a transaction's lifetime.
 */
export function repeatLastAcks(
  job: RehomeJob,
  leg: LegIndex,
  { nowMs, random }: JobContext,
  share = 1,
): RehomeEffect[] {
  const { legs, open } = job.record;
  const { cseq = 0, atMs = 0 } = job.lastInvites[leg] ?? {};
  if (cseq === 0 || nowMs - atMs > share * transactionLifeMs(job.policy)) return [];
  const relayed = open.filter(
    ({ cseqOut, from, method }) => from !== leg && method === 'INVITE' && cseqOut > 0,
  );
  const cseqs = new Set([...relayed.filter(({ acked }) => acked).map(({ cseqOut }) => cseqOut), cseq]);
  return [...cseqs].flatMap((each): RehomeEffect[] => {
    const invite = relayed.find(({ cseqOut }) => cseqOut === each);
    // An INVITE that is still open is skipped: it gets its ACK as an inherited exchange.
    if (invite?.acked === false) return [];
    const sdp = invite?.lateOffer === true ? legs[leg].sdpSent : '';
    const request = { method: 'ACK', hop: hopOf(job, leg, random), cseq: each, sdp } as const;
    return [{ type: 'ack', leg, text: buildLegRequest(job.record, leg, request) }];
  });
}
