import { MAX_EPOCH, resetsOf } from '../../common/epoch.ts';
import { VACANT_MS, type Candidates } from './candidates.ts';
import type { MeshCore } from './core.ts';
import { type Claim, type Vote, type VoteAnswer, type VoteRequest, type VoteResponse } from './message.ts';
import { sameOwner, type ClaimReason, type Owner } from './owner.ts';
import type { ShardParts } from './ownership.ts';
import type { Peer } from './peer.ts';
import type { ShardState } from './shard-state.ts';

/** How long a better candidate blocks a worse one without winning itself. */
const YIELD_MS = 1000;
/** How long a grant blocks pre-votes of other pods: the election may just have been won. */
const ELECTION_MS = 200;
/** `ELECTION_MS` starts when the grant is on disk. A disk may hang, so it starts at most this long after the last request of the claimant. */
const DISK_WAIT_MS = 2000;

export interface VoterParts extends ShardParts {
  candidates: Candidates;
}

/** A process that asks for votes. */
type Claimant = Omit<Owner, 'epoch'>;

/** Answers vote requests (protocol §3). */
export class Voter {
  readonly #core: MeshCore;
  readonly #parts: VoterParts;

  constructor(parts: VoterParts) {
    this.#core = parts.core;
    this.#parts = parts;
  }

  /** Votes on the claims of a request. A response that grants something is sent once the grant is on disk. */
  receiveRequest(peer: Peer, request: VoteRequest): void {
    if (request.boot !== peer.boot) return;
    this.#core.recordContact(peer, request.boot);
    const { roster, memory } = this.#parts;
    peer.roster = request.roster;
    peer.rosterDigest = request.rosterDigest;
    this.#core.keepShards(request.claims);
    const votes: Vote[] = [];
    for (const claim of request.claims) {
      const state = this.#core.shard(claim.shard);
      if (state !== undefined) votes.push(this.#vote(state, claim, peer, request));
    }
    const response: VoteResponse = {
      kind: 'voteResponse',
      boot: this.#core.boot,
      voterId: memory.voterId,
      claimantBoot: request.boot,
      roster: roster.number,
      votes,
    };
    const send = (): void => {
      this.#core.sendDatagram(peer, response);
    };
    if (votes.some((vote) => vote.answer === 'yes' && !vote.preVote)) memory.whenSaved(send);
    else send();
  }

  /** Judges a claim of another pod, or of this one. */
  judge(state: ShardState, claim: Claim, claimant: Claimant): VoteAnswer {
    const { memory } = this.#parts;
    const unable = this.#inabilityReason();
    if (unable !== undefined) return unable;
    if (claim.epoch <= memory.floor(state.shard) || !this.#isInForce(claim.epoch)) return 'floor';
    const granted = memory.granted(state.shard);
    if (granted !== undefined && claim.epoch <= granted.epoch)
      return claim.epoch === granted.epoch && isSameProcess(granted, claimant) ? 'yes' : 'granted';
    if (claim.epoch <= (state.owner?.epoch ?? 0)) return 'owner-known';
    return this.#isReasonValid(state, claim, claimant) ? 'yes' : 'reason';
  }

  /** Whether this voter has just granted the shard to a process other than `claimant`, which may have won or may still wait for a disk. */
  hasRecentGrant(state: ShardState, claimant: Claimant): boolean {
    const granted = this.#parts.memory.granted(state.shard);
    if (granted === undefined || isSameProcess(granted, claimant)) return false;
    if (granted.epoch <= (state.owner?.epoch ?? 0)) return false;
    const { grantedAtMs } = state;
    const savedAtMs = Math.min(this.#parts.memory.savedAtMs, grantedAtMs + DISK_WAIT_MS);
    return this.#core.nowMs - Math.max(grantedAtMs, savedAtMs) < ELECTION_MS;
  }

  /** Whether an epoch belongs to the time since the last reset of the roster. */
  #isInForce(epoch: number): boolean {
    return epoch <= MAX_EPOCH && resetsOf(epoch) === this.#parts.roster.resets;
  }

  /** Why this process cannot grant anything at the moment. */
  #inabilityReason(): VoteAnswer | undefined {
    const { roster } = this.#parts;
    if (roster.conflict || roster.isFenced) return 'roster';
    if (!roster.selfVotes) return 'not-a-voter';
    return this.#core.settled ? undefined : 'just-started';
  }

  #vote(state: ShardState, claim: Claim, peer: Peer, request: VoteRequest): Vote {
    const { roster, memory, ownership } = this.#parts;
    ownership.learn(state, claim.owner);
    ownership.updateOrphan(state);
    const claimant = { pod: peer.pod, boot: request.boot };
    let answer: VoteAnswer = request.roster === roster.number ? this.judge(state, claim, claimant) : 'roster';
    if (answer === 'yes' && claim.preVote) answer = this.#preVoteOn(state, claim, claimant);
    if (answer === 'yes' && !claim.preVote) memory.grant(state, { epoch: claim.epoch, ...claimant });
    const { shard, epoch, preVote, attempt } = claim;
    return { shard, epoch, preVote, attempt, answer, granted: memory.granted(shard), owner: state.owner };
  }

  #isReasonValid(state: ShardState, claim: Claim, claimant: Claimant): boolean {
    const { owner, release } = state;
    if (this.#isTooEarly(state, claim)) return false;
    switch (claim.reason) {
      case 'dead':
        return this.#parts.evidence.ownerDeath(state) !== undefined || this.#confirmsExit(state, claim);
      case 'handover':
        return owner !== undefined && release?.epoch === owner.epoch && release.to === claimant.pod;
      case 'renew':
        return owner !== undefined && isSameProcess(owner, claimant);
      case 'vacant':
        return this.#core.nowMs - state.orphanSinceMs >= VACANT_MS;
    }
  }

  /**
   * Whether a claim from another site comes before this voter has missed the owner for long enough. Each voter waits
   * itself, because the claimant alone may be partitioned from the owner (protocol §11).
   */
  #isTooEarly(state: ShardState, { waitMs }: Claim): boolean {
    const { candidates, waits } = this.#parts;
    if (waitMs === undefined) return false;
    return this.#core.nowMs < waits.remoteGrantAtMs(state, waitMs, candidates.localTurn(state));
  }

  /** A refused connection from another site counts if a pod of that site has seen the same (protocol §11). */
  #confirmsExit(state: ShardState, { hasExited, owner }: Claim): boolean {
    return hasExited === true && sameOwner(owner, state.owner) && this.#parts.evidence.ownerRefuses(state);
  }

  /** The answer to a pre-vote that breaks no rule. Only successors of a dead owner have ranks. */
  #preVoteOn(state: ShardState, claim: Claim, claimant: Claimant): VoteAnswer {
    if (isSuccession(claim.reason) && this.#isBetterCandidate(state, claim, claimant)) return 'yield';
    // Not `yield`, which ends the attempt: a voter whose disk hangs must not stop a majority that can do without it.
    return this.hasRecentGrant(state, claimant) ? 'reason' : 'yes';
  }

  /** Whether this pod is itself about to claim the shard, with a better rank. */
  #isBetterCandidate(state: ShardState, claim: Claim, claimant: Claimant): boolean {
    if (!this.#core.settled) return false;
    const own = this.#parts.candidates.of(state);
    if (own === undefined || !isSuccession(own.reason)) return false;
    const dueForMs = this.#core.nowMs - own.dueAtMs;
    if (dueForMs < 0 || dueForMs > YIELD_MS) return false;
    return own.rank < claim.rank || (own.rank === claim.rank && this.#core.pod < claimant.pod);
  }
}

function isSuccession(reason: ClaimReason): boolean {
  return reason === 'dead' || reason === 'vacant';
}

function isSameProcess(owner: Owner, claimant: Claimant): boolean {
  return owner.pod === claimant.pod && owner.boot === claimant.boot;
}
