import { flat, H, sdpOf, type SipMessage } from '../../sip/index.ts';
import { noteUsedVersion } from '../sdp/continued-session.ts';
import type { Editable } from './editable.ts';
import {
  otherLeg,
  type AddedCredentials,
  type DialogRecord,
  type EditableRecord,
  type LegIndex,
  type OpenRequest,
  type PeerAddress,
  type Replacement,
} from './record.ts';

/** How an INVITE or UPDATE was forwarded, and where its responses go. */
export interface ForwardingDetails {
  cseqOut: number;
  branch: string;
  /** Via values of the request, top first, with received and rport filled in. */
  vias: readonly string[];
  peer: PeerAddress;
  credentials?: AddedCredentials | undefined;
}

/** The open request from leg `from` with this method and CSeq number. */
export function findOpen<Open extends OpenRequest>(
  record: { readonly open: readonly Open[] },
  from: LegIndex,
  method: OpenRequest['method'],
  cseqIn: number,
): Open | undefined {
  return record.open.find((open) => open.from === from && open.cseqIn === cseqIn && open.method === method);
}

/**
 * The probable CSeq number of an INVITE that is no longer among the open requests: as far from a later one as the sender's own
 * number is. Undefined if there is no later one.
 */
export function earlierCSeq({ open }: DialogRecord, from: LegIndex, cseqIn: number): number | undefined {
  const later = open.find((request) => request.from === from && request.cseqIn > cseqIn);
  return later && later.cseqOut - (later.cseqIn - cseqIn);
}

/** Whether an offer is unanswered or a 2xx unacknowledged, so that no new offer is allowed (RFC 3261 §14.1). */
export function isBusy(record: DialogRecord): boolean {
  return record.open.some((open) => !open.acked);
}

/**
 * Whether the caller has yet to acknowledge the 2xx to its initial INVITE. That INVITE stays first among the open
 * requests, and keeps its 2xx only until the ACK. A replacement or transfer empties the list, but follows the first ACK.
 */
export function lacksFirstAck({ callerReplacement, open, replacement }: DialogRecord): boolean {
  const first = open[0];
  return first?.from === 0 && first.answer !== '' && !hasBegun(replacement) && !hasBegun(callerReplacement);
}

function hasBegun(replacement: Replacement | undefined): boolean {
  return replacement !== undefined && (replacement.attempts > 0 || replacement.first !== undefined);
}

/** Maximum number of unanswered requests of a call. Endpoints have one at a time (RFC 3261 §14.1), and every copy of the record has them all. */
const MAX_OPEN = 10;

/** Whether a call has room for the request among those that are open. */
export function hasRoomFor({ open }: DialogRecord, { method }: SipMessage): boolean {
  if (method !== 'INVITE' && method !== 'UPDATE') return true;
  return (
    open.length < MAX_OPEN || open.filter(({ acked, answer }) => !acked && answer === '').length < MAX_OPEN
  );
}

/**
 * Adds an INVITE or UPDATE to the open requests. The last acknowledged INVITE of the same endpoint stays: its ACK may
 * be lost, and the retransmitted ACK must have the same CSeq. If the list is full, INVITEs whose ACK never came are
 * removed, too.
 */
export function openRequest(
  record: EditableRecord,
  from: LegIndex,
  request: SipMessage,
  sent: ForwardingDetails,
): void {
  const method = request.method === 'UPDATE' ? 'UPDATE' : 'INVITE';
  const offer = flat(sdpOf(request));
  const areMany = record.open.length >= MAX_OPEN;
  // A former owner may have passed on the same request.
  const former = findOpen(record, from, method, request.cseq);
  if (former) closeRequest(record, former);
  const last = record.open.findLast((open) => open.from === from && open.acked);
  record.open = record.open.filter(
    (open) => open.from !== from || open === last || !(open.acked || (areMany && open.answer !== '')),
  );
  record.open.push({
    method,
    from,
    cseqIn: request.cseq,
    cseqOut: sent.cseqOut,
    branchOut: flat(sent.branch),
    vias: sent.vias.map(flat),
    recordRoutes: request.list(H.RecordRoute).map(flat),
    peer: { ...sent.peer },
    offer,
    lateOffer: method === 'INVITE' && offer === '',
    settled: false,
    answer: '',
    acked: false,
    credentials: sent.credentials,
  });
}

/** Marks an INVITE as acknowledged; only what retransmissions need remains. */
export function acknowledge(open: Editable<OpenRequest>): void {
  open.acked = true;
  open.settled = true;
  open.vias = [];
  open.recordRoutes = [];
  open.offer = '';
  open.answer = '';
}

/** Removes a finished request. */
export function closeRequest(record: EditableRecord, open: OpenRequest): void {
  record.open = record.open.filter((other) => other !== open);
  noteUsedVersion(record, otherLeg(open.from), open.offer);
}
