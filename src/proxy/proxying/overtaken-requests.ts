import { nextCSeq } from '../../dialog/epoch-cseq.ts';
import { makesOffer } from '../../dialog/in-dialog-check.ts';
import { otherLeg, type DialogRecord, type LegIndex } from '../../dialog/record.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';

/** A request is passed on this often at most. */
const MAX_SENDINGS = 4;

/** A request of an endpoint, and how the pod has passed it on. */
export interface PassedRequest {
  readonly from: LegIndex;
  readonly request: SipMessage;
  /** Its last CSeq on the other leg. */
  readonly cseq: number;
  readonly sendings: number;
}

/** What this pod knows of the call's shard. */
export interface Ownership {
  /** Also true without the lease, if no other pod can have sent a request to that endpoint. */
  readonly hasLease: boolean;
  /** The call has no owner any more: it was ending at a handover, or the next owner has ended it. */
  readonly hasEnded: boolean;
}

/**
 * `refuse`: the sender gets 491 and tries again. `confirm`: it gets 200, since the call has ended anyway. `repeat`: with the next CSeq.
 * `postpone`: until the pod has its lease or knows the new owner.
 */
export type Remedy = 'refuse' | 'confirm' | 'repeat' | 'postpone';

/**
 * What to do about a 500, by which an endpoint rejects a CSeq below its last one (RFC 3261 §12.2.2). A later request of this pod may have
 * overtaken this one; without the lease, also one of a new owner (protocol §4). Undefined if the sender gets the 500.
 */
export function remedyFor500(
  call: Call,
  passed: PassedRequest,
  { hasEnded, hasLease }: Ownership,
): Remedy | undefined {
  const { phase, record } = call;
  const { cseq, from, request } = passed;
  const ended = request.method === 'BYE' ? 'confirm' : undefined;
  if (phase.name === 'ended') return ended;
  if (phase.name === 'ringing') return undefined;
  const isLast = nextCSeq(record.legs[otherLeg(from)], record.epoch) === cseq + 1;
  if (isLast && hasEnded) return ended;
  if (isLast && hasLease) return undefined;
  if (makesOffer(request)) return 'refuse';
  return hasLease || hasEnded || mayBeOwnFault(call, passed)
    ? repeatUnlessOutdated(record, passed)
    : 'postpone';
}

/** Without the lease, only a second 500 tells a new owner from a datagram that this pod's next one has overtaken. */
function mayBeOwnFault({ phase, record }: Call, { cseq, from, sendings }: PassedRequest): boolean {
  return phase.name === 'up' && sendings === 1 && record.legs[otherLeg(from)].localCSeq > cseq;
}

function repeatUnlessOutdated(
  record: DialogRecord,
  { from, request, sendings }: PassedRequest,
): Remedy | undefined {
  // The state in a NOTIFY must not replace a newer one.
  const isOutdated = request.method === 'NOTIFY' && record.legs[from].remoteCSeq > request.cseq;
  return isOutdated || sendings >= MAX_SENDINGS ? undefined : 'repeat';
}
