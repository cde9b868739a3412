// The state of a job, which re-homes one call: it makes both endpoints send to the call's new owner, and finishes the
// exchanges that the former owner has left open. `next.ts` advances it.

import { nextCSeq, takeOverRecord } from '../../dialog/messages/epoch-cseq.ts';
import type { LegHop } from '../../dialog/addresses/hop.ts';
import { skipMissedVersions } from '../../dialog/sdp/own-offer.ts';
import type {
  AcceptedInvite,
  DialogRecord,
  EditableRecord,
  Leg,
  LegIndex,
  OpenRequest,
  PeerAddress,
} from '../../dialog/record/record.ts';
import type { HeaderLine } from '../../sip/index.ts';
import { inheritedOf, type Inherited } from './inherited.ts';
import type { RehomePolicy } from './policy.ts';

/** The new owner of a dialog, which re-homes its legs. */
export interface NewOwner {
  pod: string;
  epoch: number;
  /** First epoch of the pod's uninterrupted ownership of the shard; an older home proves nothing. */
  homeSince: number;
  /** Whether the pod's copy was in sync when it took over. */
  inSync: boolean;
  /** The record comes from a standby that was disconnected for long: both legs are re-homed in any case (protocol §6). */
  isStale: boolean;
  /** The former owner has failed, and acknowledges no repeated 2xx. */
  hasFailed?: boolean;
  /** The former owner has only fallen silent, and may have gone on with the call behind a network partition. */
  mayBeAlive?: boolean;
  /** A leg that gets a request although it is home, because the pod has to refresh its session (RFC 4028 §10). */
  refresh?: LegIndex;
  /** Whether the call gets another media relay, or may need one: then one re-INVITE can tell an endpoint both. */
  awaitsRelay?: boolean;
  /** Addresses of this pod's listeners for the two legs. */
  readonly hops: [LegHop, LegHop];
}

/**
 * State of a leg in its re-homing. `held`: an inherited exchange goes first; `waiting`: until `dueMs`; `queued`: for pacing;
 * `inFlight`: its request has been sent; `home`: its endpoint sends to this pod.
 */
export type LegPhase = 'home' | 'held' | 'waiting' | 'queued' | 'inFlight';

/** Progress of the re-homing of one leg. */
export interface LegProgress {
  readonly leg: LegIndex;
  phase: LegPhase;
  /** When a waiting leg is queued again; Infinity in other phases. */
  dueMs: number;
  /** The peer whose pacing slot the leg has or waits for. */
  peer: PeerAddress;
  method: 'INVITE' | 'UPDATE' | 'SUBSCRIBE';
  /** The last request, the session description that it offered, and its CSeq number; '' and 0 before the first. */
  text: string;
  offered: string;
  cseq: number;
  /** When a ringing INVITE is cancelled and, after that, abandoned; Infinity before the first provisional response. */
  boundMs: number;
  cancelled: boolean;
  /** RSeq of the last reliable provisional response that was acknowledged (RFC 3262), 0 for none. */
  lastRSeq: number;
  /** The answer in a reliable provisional response, '' for none. */
  earlyAnswer: string;
  /** The last ACK, for retransmissions of its 2xx. */
  ack: { cseq: number; text: string } | undefined;
  /** The endpoint has proven that it sends to this pod. */
  proved: boolean;
  /** The leg gets a re-INVITE even if it is home: its session description has changed, or its session needs a refresh. */
  reoffer: boolean;
  /**
   * The direction of the last offer. `wanted`: the endpoint holds the call, and was offered what the other party wants in place of the
   * direction in `offered`. `mirrored`: the endpoint has dropped its hold at such an offer, and gets `offered` unchanged from now on.
   */
  direction: 'asSent' | 'wanted' | 'mirrored';
  /** Attempts in a row that ended with 491. */
  glares: number;
  /** Attempts that got a 500 without Retry-After, as a CSeq does that is too low. */
  outOfOrder: number;
  /** Attempts in a row without a response, and when the first one was sent. */
  silences: number;
  firstSentMs: number;
  refusals: number;
  /** Whether refusals that may pass soon were reported. */
  isReported: boolean;
  /** Whether a Retry-After was already obeyed. */
  waitedOnRequest: boolean;
  /** Min-SE that the endpoint required, 0 for none. */
  minSeconds: number;
  /** Authorization header fields of the request, and the number of challenges answered with them (RFC 3261 §22). */
  credentials: readonly HeaderLine[];
  challenges: number;
  triedOtherMethod: boolean;
  /** The endpoint has accepted an UPDATE. Unless it proves otherwise, it may still send to the old target. */
  tookUpdate: boolean;
  /** The endpoint gets nothing for now, because of another site (protocol §11). Set from outside, before any event. */
  isLeftAlone: boolean;
}

/** The re-homing of one dialog. */
export interface RehomeJob {
  readonly record: EditableRecord;
  readonly owner: NewOwner;
  readonly policy: RehomePolicy;
  readonly legs: [LegProgress, LegProgress];
  readonly beganMs: number;
  /** Until when requests wait for another media relay. */
  relayDueMs: number;
  inherited: Inherited[];
  /** The inherited exchanges that wait until an endpoint is no longer left alone. */
  postponed: OpenRequest[];
  /** Whether there were inherited exchanges at the start; the job answers them at once. */
  readonly hasInherited: boolean;
  /** For each leg, the INVITE whose ACK may have been lost with the former owner, or with a connection. */
  readonly lastInvites: (AcceptedInvite | undefined)[];
  /** For each leg, the CSeq numbers of INVITEs that the copy may lack; undefined once they do not matter. */
  formerCSeqs: readonly (readonly number[])[] | undefined;
  /** How often a changed answer was offered to the other leg. */
  rounds: number;
  state: 'active' | 'done' | 'over';
  /** When the job needs a 'time' event; Infinity for none. */
  wakeAtMs: number;
}

/** Time and random source for one event of a job. */
export interface JobContext {
  nowMs: number;
  random: () => number;
}

/** How long requests wait for another media relay. An endpoint that has its re-INVITE by then gets a second one for the relay. */
const RELAY_WAIT_MS = 3_000;

/** Creates the job for a confirmed dialog whose shard this pod has taken over, and moves the record to the new epoch. */
export function createJob(
  record: EditableRecord,
  owner: NewOwner,
  policy: RehomePolicy,
  nowMs: number,
): RehomeJob {
  const formerCSeqs = record.legs.map((leg) =>
    owner.homeSince > 0 && leg.localCSeqEpoch < owner.epoch && mayLackInvite(record, leg, owner)
      ? [leg.localCSeq, nextCSeq(leg, owner.epoch - 1)]
      : [],
  );
  takeOverRecord(record, owner.epoch, owner.inSync);
  if (mayLackDescriptions(owner)) skipMissedVersions(record);
  const away = legsAway(record, owner);
  const inherited = inheritedOf(record, policy, nowMs);
  return {
    record,
    owner,
    policy,
    legs: [newLegProgress(record, 0, away), newLegProgress(record, 1, away)],
    beganMs: nowMs,
    relayDueMs: owner.awaitsRelay === true ? nowMs + RELAY_WAIT_MS : 0,
    inherited,
    postponed: [],
    hasInherited: inherited.length > 0,
    lastInvites: owner.hasFailed === true ? record.legs.map(({ lastInvite }) => lastInvite) : [],
    formerCSeqs,
    rounds: 0,
    state: record.state === 'confirmed' ? 'active' : 'over',
    wakeAtMs: Infinity,
  };
}

/** Whether the endpoints may have got descriptions that the copy does not have. */
export function mayLackDescriptions({ inSync, isStale, mayBeAlive }: NewOwner): boolean {
  return mayBeAlive === true || !inSync || isStale;
}

/**
 * Whether the copy may lack an INVITE that the former owner has sent on this leg. An endpoint's re-INVITE is replicated
 * before it is passed on, but the pod's own re-homes and refreshes are not.
 */
function mayLackInvite({ legs }: DialogRecord, leg: Leg, { epoch, inSync }: NewOwner): boolean {
  const wasRehoming = legs.some(({ home }) => home.epoch < epoch - 1);
  return !inSync || wasRehoming || leg.session?.refresher === 'pod';
}

/** Whether the endpoint of a leg is known to send to this owner. */
export function isHome(leg: Leg, owner: NewOwner): boolean {
  return !owner.isStale && leg.home.pod === owner.pod && leg.home.epoch >= owner.homeSince;
}

/** The legs that need a request. A subscriber needs none: the NOTIFY that follows a SUBSCRIBE shows it the new target. */
export function legsAway(record: DialogRecord, owner: NewOwner): LegIndex[] {
  const legs: readonly LegIndex[] = record.subscription ? [1] : [0, 1];
  return legs.filter((leg) => leg === owner.refresh || !isHome(record.legs[leg], owner));
}

/** Forgets what the job was doing for an endpoint. Its leg keeps the peer, whose pacing slot it may still have. */
export function forgetEndpoint(job: RehomeJob, leg: LegIndex): void {
  const progress = job.legs[leg];
  Object.assign(progress, newLegProgress(job.record, leg, []), { peer: progress.peer });
  job.inherited = job.inherited.filter(({ kind, open }) => (kind === 'ack') === (open.from === leg));
}

function newLegProgress(record: DialogRecord, leg: LegIndex, away: readonly LegIndex[]): LegProgress {
  return {
    leg,
    phase: away.includes(leg) ? 'held' : 'home',
    dueMs: Infinity,
    peer: record.legs[leg].peer,
    method: 'INVITE',
    text: '',
    offered: '',
    cseq: 0,
    boundMs: Infinity,
    cancelled: false,
    lastRSeq: 0,
    earlyAnswer: '',
    ack: undefined,
    proved: false,
    reoffer: false,
    direction: 'asSent',
    glares: 0,
    outOfOrder: 0,
    silences: 0,
    firstSentMs: 0,
    refusals: 0,
    isReported: false,
    waitedOnRequest: false,
    minSeconds: 0,
    credentials: [],
    challenges: 0,
    triedOtherMethod: false,
    tookUpdate: false,
    isLeftAlone: false,
  };
}
