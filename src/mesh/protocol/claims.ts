// The claimant's side of an election (protocol §3). An attempt begins with a pre-vote, which writes nothing, and goes on
// to the real vote if a majority agrees. `candidates.ts` decides when this pod claims, and `voter.ts` answers claims.

import { EPOCHS_PER_RESET } from '../../common/epoch.ts';
import { VACANT_MS } from './candidates.ts';
import { ClaimQueue } from './claim-queue.ts';
import type { MeshCore } from './core.ts';
import type { Claim, Vote, VoteAnswer, VoteRequest, VoteResponse } from './message.ts';
import type { Peer } from './peer.ts';
import type { Attempt, Candidacy, ShardState } from './shard-state.ts';
import type { Voter, VoterParts } from './voter.ts';

/** An attempt lasts a random 1 to 2 x (300 ms + 3 round trips): voters may be busy, and write to disk (protocol §3). */
const ATTEMPT_BASE_MS = 300;
const ATTEMPT_RTTS = 3;
/** A request is repeated after one round trip plus this. A voter that lacked the evidence is asked again after this. */
const REPEAT_MS = 20;
/**
 * If the claims in progress need more than `above` datagrams, each further datagram delays repeated requests by `eachMs`.
 * In a failover, a voter that lacked the evidence is asked again with the shorter `urgentEachMs`.
 */
const MANY_DATAGRAMS = { above: 4, eachMs: 25, urgentEachMs: 2 };
/** Delay before the next request to a voter that cannot grant anything at the moment. */
const SLOW_REPEAT_MS = 200;
/** Delay before this pod claims again after it yielded to a better candidate. */
const YIELD_BACK_OFF_MS = 100;
/** Random part of the delay before the next attempt. */
const RETRY_SPREAD_MS = 50;
/** In a large cluster, claims to vacant shards pause for this after each datagram, however the voters answer. */
const VACANT_PAUSE_MS = 10;
/** How long a voter's objection counts. A pod that misses the owner asks again several times meanwhile. */
const DEFENDED_MS = 2000;
/** Claims per request, so that the response fits into a datagram. */
const CLAIMS_PER_REQUEST = 8;

export interface ClaimsParts extends VoterParts {
  voter: Voter;
}

/** Claims shards for this pod: a pre-vote, a vote, and another attempt if no majority grants it (protocol §3). */
export class Claims {
  readonly #core: MeshCore;
  readonly #parts: ClaimsParts;
  #attempts = 0;
  /** When this pod last found that it hears no majority. */
  #isolatedAtMs = -Infinity;
  #vacantPausedUntilMs = -Infinity;
  readonly #queue = new ClaimQueue();
  /** Shards whose attempt may have a request to send now. */
  readonly #due = new Set<ShardState>();

  constructor(parts: ClaimsParts) {
    this.#core = parts.core;
    this.#parts = parts;
  }

  /** Ends an attempt that has expired, and starts or repeats one that is due. */
  tick(state: ShardState): void {
    if (this.#queue.isWaiting(state)) return;
    const { attempt } = state;
    if (attempt === undefined) this.#queue.ended(state);
    else if (this.#hasExpired(attempt)) this.#fail(state, attempt);
    else if (isPointless(state, attempt)) this.#endAttempt(state, 0);
    else this.#due.add(state);
    const candidacy = attempt === undefined ? this.#dueCandidacy(state) : undefined;
    if (candidacy === undefined) return;
    if (this.#queue.admits(state, candidacy.terms?.waitMs !== undefined)) this.#start(state, candidacy);
  }

  /** The shard has been removed. */
  dropped(state: ShardState): void {
    state.attempt = undefined;
    this.#queue.ended(state);
  }

  /** Starts the attempts that have waited for room, and sends the requests that are due, several claims in each. */
  sendDue(): void {
    for (let state = this.#queue.next(); state !== undefined; state = this.#queue.next()) {
      const candidacy = this.#core.shards.get(state.shard) === state ? this.#dueCandidacy(state) : undefined;
      if (candidacy !== undefined) this.#start(state, candidacy);
    }
    if (this.#due.size === 0) return;
    const due = new Map<string, Claim[]>();
    const repeatMs = REPEAT_MS + this.#excessDatagrams * MANY_DATAGRAMS.eachMs;
    for (const state of this.#due) {
      if (state.attempt === undefined) continue;
      this.#core.wakeAt(state.attempt.deadlineMs);
      if (this.#isPaused(state.attempt)) continue;
      for (const pod of this.#votersToAsk(state.attempt, repeatMs)) {
        const claims = due.get(pod) ?? [];
        claims.push(claimOf(state, state.attempt));
        due.set(pod, claims);
      }
    }
    this.#due.clear();
    for (const [pod, claims] of due) this.#send(pod, claims);
  }

  #isPaused({ reason }: Attempt): boolean {
    const isPaused = reason === 'vacant' && this.#core.nowMs < this.#vacantPausedUntilMs;
    if (isPaused) this.#core.wakeAt(this.#vacantPausedUntilMs);
    return isPaused;
  }

  #send(pod: string, claims: Claim[]): void {
    const { isLarge, nowMs, peers } = this.#core;
    const peer = peers.get(pod);
    while (peer !== undefined && claims.length > 0) {
      const part = claims.splice(0, CLAIMS_PER_REQUEST);
      this.#core.sendDatagram(peer, this.#request(part));
      if (isLarge && part[0]?.reason === 'vacant')
        this.#vacantPausedUntilMs = Math.max(nowMs, this.#vacantPausedUntilMs) + VACANT_PAUSE_MS;
    }
  }

  /** Counts the votes of a response. */
  receiveVotes(peer: Peer, response: VoteResponse): void {
    const { roster, ownership } = this.#parts;
    if (response.claimantBoot !== this.#core.boot || response.boot !== peer.boot) return;
    this.#core.recordContact(peer, response.boot);
    const isVoter = response.roster === roster.number && roster.isVoter(peer.pod, response.voterId);
    for (const vote of response.votes) {
      const state = this.#core.shards.get(vote.shard);
      if (state === undefined) continue;
      ownership.learn(state, vote.owner);
      this.#recordGrant(state, vote);
      if (defendsOwner(vote)) state.ownerDefendedAtMs = this.#core.nowMs;
      const { attempt } = state;
      if (attempt === undefined || !isVoteFor(attempt, vote)) continue;
      if (this.#hasExpired(attempt)) {
        this.#fail(state, attempt);
        continue;
      }
      if (vote.answer !== 'yes') attempt.rejections.set(peer.pod, vote.answer);
      else if (isVoter) attempt.grantedBy.add(peer.pod);
      this.#receiveVote(state, attempt, peer.pod, vote.answer);
    }
  }

  /**
   * Whether a shard should have a new owner by now: this pod's turn to claim it has come, and no voter objects that the
   * owner may be alive. That is true for moments in each failover, and lasts if an election cannot succeed.
   */
  isSuccessorDue(state: ShardState): boolean {
    const { nowMs, settled } = this.#core;
    if (!settled || state.orphanSinceMs === Infinity || nowMs - state.ownerDefendedAtMs < DEFENDED_MS)
      return false;
    return (this.#parts.candidates.of(state)?.dueAtMs ?? Infinity) <= nowMs;
  }

  /** Gives up a pre-vote if the sender of this request is a better candidate. */
  yieldToRival(peer: Peer, request: VoteRequest): void {
    for (const theirs of request.claims) {
      const state = this.#core.shards.get(theirs.shard);
      const mine = state?.attempt;
      if (state === undefined || mine?.preVote !== true || !theirs.preVote || theirs.epoch < mine.epoch)
        continue;
      if (theirs.rank < mine.rank || (theirs.rank === mine.rank && peer.pod < this.#core.pod))
        this.#yield(state);
    }
  }

  /** This pod's candidacy, if its time has come. */
  #dueCandidacy(state: ShardState): Candidacy | undefined {
    if (this.#parts.roster.isFenced) return undefined;
    if (!this.#core.settled) {
      this.#core.wakeAt(this.#core.startedAtMs + this.#core.settings.suspectAfterMs);
      return undefined;
    }
    const candidacy = this.#parts.candidates.of(state);
    if (candidacy === undefined) return undefined;
    const turnAtMs =
      this.#core.isLarge && this.#core.site === '' ? this.#turnAmongMany(state, candidacy) : -Infinity;
    const atMs = Math.max(candidacy.dueAtMs, state.nextAttemptMs, turnAtMs);
    if (atMs <= this.#core.nowMs) return candidacy;
    this.#core.wakeAt(atMs);
    return undefined;
  }

  /**
   * The earliest time for a claim in a large cluster without sites; Infinity while no majority is heard. The wait for a
   * vacant shard counts from when a majority is heard again, or else all pods would claim the shard at that moment. With
   * sites, `SiteWaits` does this for all waits.
   */
  #turnAmongMany({ orphanSinceMs }: ShardState, { dueAtMs, reason }: Candidacy): number {
    const { roster } = this.#parts;
    const living = roster.voters().filter((pod) => this.#core.peers.get(pod)?.reportedAlive === true);
    if (living.length + Number(roster.selfVotes) < roster.majority) {
      this.#isolatedAtMs = this.#core.nowMs;
      return Infinity;
    }
    return reason === 'vacant' ? this.#isolatedAtMs + dueAtMs - orphanSinceMs - VACANT_MS : -Infinity;
  }

  #start(state: ShardState, candidacy: Candidacy): void {
    if (this.#parts.voter.hasRecentGrant(state, this.#core)) this.#yield(state);
    else this.#startPreVote(state, candidacy);
  }

  #startPreVote(state: ShardState, candidacy: Candidacy): void {
    const attempt: Attempt = {
      ...candidacy,
      number: ++this.#attempts,
      epoch: this.#nextEpoch(state),
      preVote: true,
      roster: this.#parts.roster.number,
      deadlineMs: this.#deadline(),
      grantedBy: new Set(),
      askAtMs: new Map(),
      rejections: new Map(),
    };
    state.attempt = attempt;
    this.#queue.started(state);
    this.#askAll(state, attempt);
    if (this.#isGrantedHere(state, attempt)) attempt.grantedBy.add(this.#core.pod);
    this.#countVotes(state, attempt);
  }

  /** The lowest epoch above all known ones. An epoch that this voter granted to this very process can be asked for again. */
  #nextEpoch(state: ShardState): number {
    const { memory, roster } = this.#parts;
    const granted = memory.granted(state.shard);
    const highest = Math.max(
      state.owner?.epoch ?? 0,
      state.highestGrantSeen,
      memory.floor(state.shard),
      roster.resets * EPOCHS_PER_RESET,
    );
    if (granted === undefined || granted.epoch < highest) return highest + 1;
    const isOwn = memory.isOwnGrant(state.shard, granted.epoch);
    return isOwn && granted.epoch > highest ? granted.epoch : granted.epoch + 1;
  }

  #startVote(state: ShardState, attempt: Attempt): void {
    attempt.preVote = false;
    attempt.number = ++this.#attempts;
    attempt.deadlineMs = this.#deadline();
    attempt.grantedBy.clear();
    attempt.rejections.clear();
    this.#askAll(state, attempt);
    if (!this.#isGrantedHere(state, attempt)) return;
    const { memory } = this.#parts;
    memory.grant(state, { epoch: attempt.epoch, pod: this.#core.pod, boot: this.#core.boot });
    const { number } = attempt;
    memory.whenSaved(() => {
      if (state.attempt !== attempt || attempt.number !== number || this.#hasExpired(attempt)) return;
      attempt.grantedBy.add(this.#core.pod);
      this.#countVotes(state, attempt);
    });
  }

  #countVotes(state: ShardState, attempt: Attempt): void {
    if (attempt.grantedBy.size < this.#parts.roster.majority) return;
    if (attempt.preVote) {
      this.#startVote(state, attempt);
      return;
    }
    state.attempt = undefined;
    this.#queue.won(state);
    this.#parts.ownership.becomeOwner(state, attempt);
  }

  /** Counts a grant, or decides when and for which epoch to ask this voter again. */
  #receiveVote(state: ShardState, attempt: Attempt, pod: string, answer: VoteAnswer): void {
    switch (answer) {
      case 'yes':
        attempt.askAtMs.delete(pod);
        this.#countVotes(state, attempt);
        return;
      case 'yield':
        this.#yield(state);
        return;
      case 'reason':
      case 'just-started':
        this.#askAgain(attempt, pod, REPEAT_MS);
        return;
      case 'roster':
      case 'not-a-voter':
        this.#askAgain(attempt, pod, SLOW_REPEAT_MS);
        return;
      case 'floor':
      case 'granted':
      case 'owner-known':
        attempt.askAtMs.delete(pod);
        if (attempt.preVote) this.#raiseEpoch(state, attempt);
    }
  }

  #askAgain(attempt: Attempt, pod: string, afterMs: number): void {
    const isUrgent = afterMs === REPEAT_MS && attempt.reason !== 'vacant';
    const eachMs = isUrgent ? MANY_DATAGRAMS.urgentEachMs : MANY_DATAGRAMS.eachMs;
    const atMs = this.#core.nowMs + afterMs + this.#excessDatagrams * eachMs;
    attempt.askAtMs.set(pod, atMs);
    this.#core.wakeAt(atMs);
  }

  /** Repeats the pre-vote at once for the next free epoch. */
  #raiseEpoch(state: ShardState, attempt: Attempt): void {
    const epoch = this.#nextEpoch(state);
    if (epoch <= attempt.epoch) return;
    attempt.epoch = epoch;
    attempt.number = ++this.#attempts;
    attempt.grantedBy.clear();
    this.#askAll(state, attempt);
    if (this.#isGrantedHere(state, attempt)) attempt.grantedBy.add(this.#core.pod);
  }

  #yield(state: ShardState): void {
    this.#endAttempt(state, YIELD_BACK_OFF_MS + this.#excessDatagrams * MANY_DATAGRAMS.eachMs);
  }

  #fail(state: ShardState, attempt: Attempt): void {
    this.#endAttempt(state, 0);
    this.#queue.expired();
    const answers = [...attempt.rejections].map(([pod, answer]) => `${pod}: ${answer}`).sort();
    const details = answers.length > 0 ? ` (${answers.join(', ')})` : '';
    const failure = `no quorum granted epoch ${String(attempt.epoch)}${details}`;
    if (failure === state.claimFailure) return;
    state.claimFailure = failure;
    this.#core.note('claim-refused', { shard: state.shard }, failure);
  }

  #endAttempt(state: ShardState, backOffMs: number): void {
    state.attempt = undefined;
    this.#queue.ended(state);
    state.nextAttemptMs = this.#core.nowMs + backOffMs + RETRY_SPREAD_MS * this.#core.random();
    this.#core.wakeAt(state.nextAttemptMs);
  }

  #hasExpired(attempt: Attempt): boolean {
    return this.#core.nowMs >= attempt.deadlineMs || attempt.roster !== this.#parts.roster.number;
  }

  /** Remembers the highest epoch that a voter has granted to another process. */
  #recordGrant(state: ShardState, { granted }: Vote): void {
    if (granted === undefined || (granted.pod === this.#core.pod && granted.boot === this.#core.boot)) return;
    state.highestGrantSeen = Math.max(state.highestGrantSeen, granted.epoch);
  }

  /** Whether this pod's own voter grants the claim. */
  #isGrantedHere(state: ShardState, attempt: Attempt): boolean {
    const self = { pod: this.#core.pod, boot: this.#core.boot };
    return this.#parts.voter.judge(state, claimOf(state, attempt), self) === 'yes';
  }

  #askAll(state: ShardState, attempt: Attempt): void {
    attempt.askAtMs.clear();
    for (const { pod } of this.#parts.roster.members)
      if (pod !== this.#core.pod) attempt.askAtMs.set(pod, this.#core.nowMs);
    this.#due.add(state);
  }

  /** Returns the voters to ask now, and schedules the next request to each. */
  #votersToAsk(attempt: Attempt, repeatMs: number): string[] {
    const due: string[] = [];
    for (const [pod, atMs] of attempt.askAtMs) {
      if (atMs <= this.#core.nowMs) {
        due.push(pod);
        const rttMs = this.#core.peers.get(pod)?.rttMs ?? 0;
        attempt.askAtMs.set(pod, this.#core.nowMs + rttMs + repeatMs);
      }
      this.#core.wakeAt(attempt.askAtMs.get(pod) ?? Infinity);
    }
    return due;
  }

  #request(claims: Claim[]): VoteRequest {
    const { roster, memory } = this.#parts;
    return {
      kind: 'voteRequest',
      boot: this.#core.boot,
      voterId: memory.voterId,
      roster: roster.number,
      rosterDigest: roster.digest,
      claims,
    };
  }

  get #excessDatagrams(): number {
    const voters = this.#parts.roster.members.length - 1;
    return Math.max(0, Math.ceil(this.#queue.running / CLAIMS_PER_REQUEST) * voters - MANY_DATAGRAMS.above);
  }

  /** The end of an attempt that starts now: long enough for the slowest living peer to answer. */
  #deadline(): number {
    let rttMs = 0;
    for (const peer of this.#core.peers.values()) if (peer.reportedAlive) rttMs = Math.max(rttMs, peer.rttMs);
    const queuedMs = this.#excessDatagrams * MANY_DATAGRAMS.eachMs;
    return this.#core.nowMs + (1 + this.#core.random()) * (ATTEMPT_BASE_MS + ATTEMPT_RTTS * rttMs + queuedMs);
  }
}

function claimOf(state: ShardState, attempt: Attempt): Claim {
  const { epoch, reason, preVote, rank, number, terms } = attempt;
  return { shard: state.shard, epoch, reason, preVote, rank, attempt: number, owner: state.owner, ...terms };
}

/**
 * Whether a pre-vote is for a shard that has turned out not to be vacant. It would keep other claims waiting until it
 * expires.
 */
function isPointless({ orphanSinceMs }: ShardState, { preVote, reason }: Attempt): boolean {
  return preVote && reason === 'vacant' && orphanSinceMs === Infinity;
}

/** A voter that has granted a newer epoch gives the same answer for another reason: it awaits the end of that election. */
function defendsOwner({ answer, granted, owner }: Vote): boolean {
  return answer === 'reason' && owner !== undefined && (granted?.epoch ?? 0) <= owner.epoch;
}

function isVoteFor(attempt: Attempt, vote: Vote): boolean {
  return attempt.number === vote.attempt && attempt.epoch === vote.epoch && attempt.preVote === vote.preVote;
}
