// Decides step by step how a call finds a new server: which server to call next, when to skip one, and when to commit
// or give up (protocol §10).

import { formatHostPort } from '../../common/host-port.ts';
import type { CalleeStart } from '../../dialog/record/call-start.ts';
import { replacementAt, replacementOf } from '../../dialog/record/either-leg.ts';
import { isBusy } from '../../dialog/record/open-request.ts';
import type {
  DialogRecord,
  EditableRecord,
  LegIndex,
  PeerAddress,
  ReplacementCause,
} from '../../dialog/record/record.ts';
import { offerForNewServer } from '../../dialog/sdp/server-offer.ts';
import type { Invitation } from './invite.ts';
import { obstacleTo, type Failure, type ReplacementPolicy } from './policy.ts';

/** Failures after which a server may take the call a moment later. */
const PASSING: ReadonlySet<AttemptFailure> = new Set([480, 486, 503, 'unreachable', 'unsent'] as const);
/** How long a server is not called again after a failure in `PASSING`, in ms. */
const BUSY_MS = 1_000;

/** The search of one call for a new server. */
export interface Search {
  readonly leg: LegIndex;
  cause: ReplacementCause;
  readonly policy: ReplacementPolicy;
  deadlineMs: number;
  /** `queued`: a server is chosen, and pacing decides when it is called; `answered`: its 2xx waits for the commit. */
  phase: 'waiting' | 'queued' | 'calling' | 'answered';
  /** What the server is told; undefined while the call is `waiting` or `queued`. */
  invitation: Invitation | undefined;
  /** Until when each server that has failed is not called again. */
  readonly barredUntilMs: Map<string, number>;
}

/** What a search has to know of the pod. */
export interface Situation {
  readonly nowMs: number;
  /** No request of the pod itself is open in the call, and none of its messages waits. */
  readonly isQuiet: boolean;
  /** The old server is in a silent site, so its open exchanges will never finish, and are not waited for. */
  readonly isStranded?: boolean;
  /** The server that is being called has not responded for a while, or is lost. */
  readonly isSilent: boolean;
  /** The servers that take calls now, in the order of the target. */
  readonly servers: () => readonly CalleeStart[];
}

/** What a search does next. */
export type SearchStep =
  | { type: 'wait' }
  /** Call this server when pacing allows it. */
  | { type: 'queue'; server: CalleeStart }
  /** End the call to the new server, because what it was told no longer holds. */
  | { type: 'withdraw' }
  /** Give up the server that is being called. */
  | { type: 'skip' }
  | { type: 'commit' }
  | { type: 'giveUp'; failure: Failure };

/** How an attempt has failed: a status code, no response, no connection, no lease, or a 2xx that the call cannot use. */
export type AttemptFailure = number | 'silent' | 'unreachable' | 'unsent' | 'unusable';

const WAIT: SearchStep = { type: 'wait' };

export function newSearch(
  leg: LegIndex,
  cause: ReplacementCause,
  policy: ReplacementPolicy,
  nowMs: number,
): Search {
  const deadlineMs = nowMs + policy.giveUpAfterMs;
  return {
    leg,
    cause,
    policy,
    deadlineMs,
    phase: 'waiting',
    invitation: undefined,
    barredUntilMs: new Map(),
  };
}

/** Notes that the old server was lost during the search, which restarts the search's deadline. */
export function noteLoss(search: Search, nowMs: number): void {
  if (search.cause === 'lost') return;
  search.cause = 'lost';
  search.deadlineMs = nowMs + search.policy.giveUpAfterMs;
}

/** Decides the next step. A call that only waits for pacing does not give up. */
export function nextStep(search: Search, record: DialogRecord, situation: Situation): SearchStep {
  const { cause, invitation, leg, phase, policy } = search;
  const obstacle = obstacleTo(record, leg, policy, cause);
  if (obstacle) return { type: 'giveUp', failure: obstacle };
  if (invitation && isOutdated(invitation, record)) return { type: 'withdraw' };
  const isFree = situation.isQuiet && (situation.isStranded === true || isUndisturbed(record, cause));
  if (phase === 'answered' && isFree) return { type: 'commit' };
  return phase === 'queued' ? WAIT : stepWithoutServer(search, situation, isFree);
}

function stepWithoutServer(search: Search, situation: Situation, isFree: boolean): SearchStep {
  const isLate = situation.nowMs >= search.deadlineMs;
  if (situation.isSilent && (isLate || untriedServer(search, situation))) return { type: 'skip' };
  if (isLate) return { type: 'giveUp', failure: 'no_server' };
  const server = search.phase === 'waiting' && isFree ? untriedServer(search, situation) : undefined;
  return server ? { type: 'queue', server } : WAIT;
}

/**
 * Whether no offer is open and no REFER is under way. A transfer needs its server, so it is waited for unless that is
 * lost.
 */
export function isUndisturbed(record: DialogRecord, cause: ReplacementCause): boolean {
  return !isBusy(record) && (cause === 'lost' || record.refers.every(({ isOver }) => isOver));
}

function isOutdated({ key, leg, offer }: Invitation, record: DialogRecord): boolean {
  return key !== (replacementAt(record, leg)?.consent?.key ?? '') || offer !== offerForNewServer(record, leg);
}

/** The first server that has not failed, and is not being called; undefined if there is none. */
function untriedServer(search: Search, { nowMs, servers }: Situation): CalleeStart | undefined {
  const { barredUntilMs, invitation } = search;
  const called = invitation && keyOf(invitation.draft.legs[1].peer);
  return servers().find(
    ({ peer }) => keyOf(peer) !== called && (barredUntilMs.get(keyOf(peer)) ?? 0) <= nowMs,
  );
}

/**
 * Notes that a server has not taken the call. One that is silent or drops the connection counts towards `maxPerCall`, because the call
 * may have crashed it. A 6xx speaks for all servers (RFC 3261 §21.6).
 */
export function noteFailure(
  search: Search,
  record: EditableRecord,
  { failure, nowMs, server }: { failure: AttemptFailure; nowMs: number; server: PeerAddress },
): void {
  const isFirst = !search.barredUntilMs.has(keyOf(server));
  const mayHaveCrashed = failure === 'silent' || (failure === 'unreachable' && isFirst);
  search.barredUntilMs.set(keyOf(server), PASSING.has(failure) ? nowMs + BUSY_MS : Infinity);
  if (mayHaveCrashed && search.cause !== 'move') replacementOf(record, search.leg).serversUsed++;
  if (typeof failure === 'number' && failure >= 600) search.deadlineMs = nowMs;
}

function keyOf({ address, port }: PeerAddress): string {
  return formatHostPort(address, port);
}
