// Who owns each shard, as far as this pod knows, and the life of this pod's own ownership: it gathers the other copies,
// becomes active under a lease, and ends when a higher epoch appears. As a voter, it also renews other owners' leases.

import { MAX_EPOCH, resetsOf } from '../../common/epoch.ts';
import type { MeshCore } from './core.ts';
import { hashText } from './digest.ts';
import { noteProgress } from './journal.ts';
import type { LeaseAnswer, OwnedShard, Reject } from './message.ts';
import { sameOwner, type Owner } from './owner.ts';
import type { Peer } from './peer.ts';
import type { Repairs } from './repair.ts';
import { Tenure, type Attempt, type ShardState } from './shard-state.ts';
import type { SiteWaits, SiteWaitsParts } from './site-waits.ts';
import type { VoterMemory } from './voter-memory.ts';

/** How long a new owner waits for the copies of a living pod (protocol §3). */
const GATHER_TIMEOUT_MS = 2000;
/**
 * How long a new owner waits after a restart for pods that have not started yet, if the newest copies may all be on
 * their disks (protocol §6).
 */
const ABSENT_PODS_MS = 15_000;
/** Interval of the extra probes with which a new owner obtains its first lease. */
const FIRST_LEASE_PROBE_MS = 30;
/** A removed shard has no owner any more once nobody has asked for its lease for this long. */
const UNOWNED_AFTER_MS = 10_000;
/** An owner that learns of a higher grant claims a new epoch after a random 1 to 3 times this. */
const RENEW_MS = 100;

export interface OwnershipParts extends SiteWaitsParts {
  memory: VoterMemory;
  repairs: Repairs;
  waits: SiteWaits;
}

/** What the parts need that act on the owners of shards. */
export interface ShardParts extends OwnershipParts {
  ownership: Ownership;
}

/** Tracks the owner of each shard, and runs the shards that this pod owns (protocol §1, §3, §4). */
export class Ownership {
  readonly #core: MeshCore;
  readonly #parts: OwnershipParts;
  /** Digest of all known owners, independent of their order. */
  tableDigest = 0;
  /** Asks the membership to probe at once instead of at the next interval. */
  probeNow = false;
  /** Whether this process has found copies or ends on its disk. */
  #hasRestored = false;
  #probedAtMs = -Infinity;
  /** Pods that have taken shards from this one, and have not been told yet which copies it has. */
  readonly #newOwners = new Set<string>();

  constructor(parts: OwnershipParts) {
    this.#core = parts.core;
    this.#parts = parts;
  }

  /** Takes note of a newer owner. The source does not matter, since every owner was elected by a majority. */
  learn(state: ShardState, owner: Owner | undefined): void {
    if (owner === undefined || !this.#isNewer(state, owner)) return;
    this.tableDigest ^= digestOf(state.shard, state.owner) ^ digestOf(state.shard, owner);
    state.owner = owner;
    state.ownerSinceMs = this.#core.nowMs;
    state.ownerSite = '';
    state.deafSinceAwakeMs = Infinity;
    state.leaseAskedAtMs = this.#core.nowMs;
    state.release = undefined;
    state.standbys = [];
    if (state.attempt !== undefined && state.attempt.epoch <= owner.epoch) state.attempt = undefined;
    this.#core.emit({ kind: 'owner', shard: state.shard, owner });
    if (state.tenure !== undefined && state.tenure.epoch < owner.epoch)
      this.#stopOwning(state, state.tenure, owner);
    this.updateOrphan(state);
  }

  /**
   * Whether to ignore it when a third site reports a newer owner. While this site hears no pod of the new owner's site,
   * the former owner here is the only pod through which the calls of this site still work (protocol §11).
   */
  ignores(state: ShardState, owner: Owner | undefined, from: Peer): boolean {
    const core = this.#core;
    if (owner === undefined || state.owner === undefined || !this.#isNewer(state, owner)) return false;
    if (!core.isRemote(from.pod) || !core.isRemote(owner.pod) || core.isRemote(state.owner.pod)) return false;
    if (state.tenure !== undefined && state.tenure.phase !== 'active') return false;
    const { evidence, waits } = this.#parts;
    return evidence.ownerDeath(state) === undefined && waits.arrivalsIn(core.siteOf(owner.pod)).length === 0;
  }

  /** Whether the owner has a higher epoch than the known one. What others say about this very process is ignored. */
  #isNewer(state: ShardState, owner: Owner): boolean {
    const isSelf = owner.pod === this.#core.pod && owner.boot === this.#core.boot;
    if (isSelf && state.tenure?.epoch !== owner.epoch) return false;
    return owner.epoch > (state.owner?.epoch ?? 0) && owner.epoch <= MAX_EPOCH;
  }

  /** A majority has granted this pod's claim. It fetches the copies of others before it acts. */
  becomeOwner(state: ShardState, attempt: Attempt): void {
    const { store } = state;
    if (!store.isCurrent(this.#core.nowMs)) store.markAllStale();
    const former = state.tenure;
    const peers = [...this.#core.peers.values()].filter((peer) => peer.role === 'proxy');
    const restarted = this.#parts.evidence.ownerHasRestarted(state);
    state.tenure = new Tenure(
      state,
      { ...attempt, restarted },
      new Set(peers.map((peer) => peer.pod)),
      this.#core.nowMs,
    );
    if (former !== undefined && former.remote.inSync > 0)
      this.#core.emit({ kind: 'remoteCopies', shard: state.shard, ...state.tenure.remote, rttMs: 0 });
    if (former !== undefined && former.inSyncReported > 0)
      this.#core.emit({ kind: 'standbys', shard: state.shard, inSync: 0 });
    const owner = { epoch: attempt.epoch, pod: this.#core.pod, boot: this.#core.boot };
    this.#core.note('claim-elected', { shard: state.shard }, `epoch ${String(owner.epoch)}: ${attempt.why}`);
    this.learn(state, owner);
    this.#core.broadcast(this.#core.connectedPeers(), {
      kind: 'table',
      owners: [{ shard: state.shard, owner }],
    });
    this.probeNow = true;
    this.#probedAtMs = this.#core.nowMs;
    this.#core.wakeAt(this.#core.nowMs);
  }

  /** Advances a shard that this pod owns, and reports when its lease is gained or lost. */
  tick(state: ShardState): void {
    this.updateOrphan(state);
    this.#hasRestored ||= state.store.history.isRestored && !state.store.isEmpty;
    noteProgress(state, this.#core.nowMs);
    state.store.expire(this.#core.nowMs);
    const { tenure } = state;
    if (tenure === undefined) return;
    // After a reset of the roster, each owner needs a new epoch.
    if (resetsOf(tenure.epoch) < this.#parts.roster.resets) tenure.renewAtMs = this.#core.nowMs;
    const held = this.#advance(state, tenure);
    if (held) state.store.noteCurrent(this.#core.nowMs);
    if (tenure.phase !== 'gathering' && held !== tenure.leaseReported) {
      tenure.leaseReported = held;
      this.#core.emit({ kind: 'lease', shard: state.shard, epoch: tenure.epoch, held });
    }
    if (tenure.renewAtMs > this.#core.nowMs) this.#core.wakeAt(tenure.renewAtMs);
  }

  /** Activates the shard once the copies are there and the lease is held; returns whether the lease is held. */
  #advance(state: ShardState, tenure: Tenure): boolean {
    const gathered = tenure.phase !== 'gathering' || this.#gather(state, tenure);
    // No wake-up is set for the end of the lease: the probes that could renew it are repeated before then.
    const held = this.leaseUntil(state, tenure) > this.#core.nowMs;
    if (tenure.phase !== 'gathering') return held;
    if (!held) this.#probeForLease();
    else if (gathered) this.#activate(state, tenure);
    return held;
  }

  /** Whether this pod may act for the shard now: to be asked before each act (protocol §4). */
  mayAct(state: ShardState): boolean {
    const { tenure } = state;
    return tenure?.phase === 'active' && this.leaseUntil(state, tenure) > this.#core.nowMs;
  }

  /** When the lease ends that a majority of the roster has given, including this pod if it has a vote. A reset voids all leases. */
  leaseUntil(state: ShardState, tenure: Tenure): number {
    const { roster, memory } = this.#parts;
    if (roster.isFenced || resetsOf(tenure.epoch) !== roster.resets) return -Infinity;
    const own = roster.selfVotes && (memory.granted(state.shard)?.epoch ?? 0) <= tenure.epoch ? 1 : 0;
    return tenure.lease.until(roster.voters(), roster.majority - own, this.#core.settings.isolationAfterMs);
  }

  /** As a voter: renews the prober's lease, unless there is a higher grant or the lease is withheld (protocol §4). */
  answerLease(peer: Peer, boot: string, { shard, epoch, deaf }: OwnedShard): LeaseAnswer {
    const state = this.#core.shard(shard);
    const granted = this.#parts.memory.granted(shard)?.epoch ?? 0;
    const owner = { epoch, pod: peer.pod, boot };
    if (state !== undefined) this.learn(state, owner);
    if (state === undefined || !sameOwner(state.owner, owner)) {
      const isOwnerDead = state && this.#core.site !== '' && state.orphanSinceMs < Infinity;
      return {
        shard,
        epoch,
        renewed: false,
        granted,
        owner: state?.owner,
        ...(isOwnerDead && { isOwnerDead }),
      };
    }
    this.#recordProbe(state, deaf);
    const renewed = granted <= epoch && !this.#parts.evidence.withholds(state);
    return { shard, epoch, renewed, granted, owner: renewed ? undefined : state.owner };
  }

  /** Records that the owner has asked for its lease. */
  #recordProbe(state: ShardState, deaf: boolean): void {
    state.leaseAskedAtMs = this.#core.nowMs;
    // A voter without a majority ignores the report of deafness, since in a partitioned site every owner is deaf.
    if (!deaf || this.#parts.waits.watchMajority() === Infinity) state.deafSinceAwakeMs = Infinity;
    else if (state.deafSinceAwakeMs === Infinity) state.deafSinceAwakeMs = this.#core.awakeMs;
  }

  /** As the owner: takes the answers to the probe sent at `sentAtMs`. Only those of a voter can renew a lease. */
  receiveLeaseAnswers(peer: Peer, sentAtMs: number, isVoter: boolean, answers: readonly LeaseAnswer[]): void {
    for (const answer of answers) {
      const state = this.#core.shards.get(answer.shard);
      if (state === undefined || !this.#heeds(state, answer, peer)) continue;
      this.learn(state, answer.owner);
      const { tenure } = state;
      if (tenure?.epoch !== answer.epoch) continue;
      if (answer.renewed && isVoter) {
        tenure.lease.renew(peer.pod, sentAtMs);
        if (!tenure.leaseReported) this.#core.wakeAt(this.#core.nowMs);
      }
      if (isVoter && isWithheld(answer)) this.#scheduleRenewal(tenure);
      if (answer.granted > tenure.epoch) this.reclaimAbove(state, answer.granted);
    }
  }

  /**
   * Whether to use a lease answer. One that calls the newer owner dead always counts: this site may have to claim the
   * shard.
   */
  #heeds(state: ShardState, { isOwnerDead, owner }: LeaseAnswer, from: Peer): boolean {
    return isOwnerDead === true || !this.ignores(state, owner, from);
  }

  /** A pod has refused a message about the copies, because it knows a higher epoch. */
  receiveReject(state: ShardState, peer: Peer, { epoch, granted, owner }: Reject): void {
    if (this.ignores(state, owner, peer)) return;
    this.learn(state, owner);
    if (state.tenure?.epoch === epoch) this.reclaimAbove(state, granted);
  }

  /** A voter has granted a higher epoch and no longer renews the lease, so this owner claims an even higher one. */
  reclaimAbove(state: ShardState, granted: number): void {
    const { tenure, highestGrantSeen } = state;
    // Voters also report the epoch that this owner is claiming, which it must not outbid. Votes tell it if another process got that epoch.
    if (!this.#parts.memory.isOwnGrant(state.shard, granted))
      state.highestGrantSeen = Math.max(highestGrantSeen, granted);
    if (tenure === undefined || granted <= tenure.epoch) return;
    // The receiver of a handover is at work, so it gets the same time again, once.
    if (tenure.phase === 'paused' && highestGrantSeen <= tenure.epoch) tenure.pausedAtMs = this.#core.nowMs;
    this.#scheduleRenewal(tenure);
  }

  /** Schedules the claim of a new epoch, except during a handover, where a higher grant belongs to the receiver. */
  #scheduleRenewal(tenure: Tenure): void {
    if (tenure.renewAtMs < Infinity || tenure.phase === 'paused') return;
    tenure.renewAtMs = this.#core.nowMs + RENEW_MS * (1 + 2 * this.#core.random());
    this.#core.wakeAt(tenure.renewAtMs);
  }

  /** Keeps track of how long the shard has had no living owner. */
  updateOrphan(state: ShardState): void {
    state.ownerSite = this.#core.siteOf(state.owner?.pod ?? '') || state.ownerSite;
    const orphan = state.owner === undefined || this.#parts.evidence.ownerDeath(state) !== undefined;
    if (!orphan) state.orphanSinceMs = Infinity;
    else if (state.orphanSinceMs === Infinity) state.orphanSinceMs = this.#core.nowMs;
  }

  /** Removes a shard that is no longer configured, if it has no records and no other owner; returns whether it did. */
  dropIfIdle(state: ShardState): boolean {
    if (!this.#isIdle(state)) return false;
    this.tableDigest ^= digestOf(state.shard, state.owner);
    this.#core.removeShard(state.shard);
    this.#core.emit({ kind: 'dropped', shard: state.shard });
    return true;
  }

  #isIdle(state: ShardState): boolean {
    if (!state.removed || state.store.size > 0) return false;
    if (state.tenure !== undefined) return this.mayAct(state) && isFullyReplicated(state.tenure);
    if (this.#core.nowMs - state.leaseAskedAtMs >= UNOWNED_AFTER_MS) return true;
    // A fixed voter has no copies, so it cannot tell whether a standby is about to claim the shard.
    return state.orphanSinceMs < Infinity && !this.#core.settings.followsLists;
  }

  /** Leases do not survive a new roster, so all are requested again. */
  rosterChanged(): void {
    for (const { tenure } of this.#core.shards.values()) tenure?.lease.clear();
    this.probeNow = true;
  }

  /** Tells the shard's owner that this pod has a copy. Otherwise, the ends of records would never reach that copy. */
  announceCopy({ owner }: ShardState): void {
    if (owner) this.#newOwners.add(owner.pod);
    this.#core.wakeAt(this.#core.nowMs);
  }

  /** Sends one hello to each pod that has taken shards from this one, however many these are. */
  greetNewOwners(): void {
    for (const pod of this.#newOwners) {
      const peer = this.#core.peers.get(pod);
      if (peer !== undefined) this.#core.sendHello(peer, this.#parts.memory.voterId);
    }
    this.#newOwners.clear();
  }

  /** Probes more often than usual until the first lease is there. */
  #probeForLease(): void {
    const dueMs = this.#probedAtMs + FIRST_LEASE_PROBE_MS;
    if (this.#core.nowMs < dueMs) {
      this.#core.wakeAt(dueMs);
      return;
    }
    this.#probedAtMs = this.#core.nowMs;
    this.probeNow = true;
  }

  /** Fetches copies from every pod that is not dead; returns whether there is nobody left to wait for. */
  #gather(state: ShardState, tenure: Tenure): boolean {
    let waiting = this.#awaitsAbsentPods(tenure);
    for (const pod of tenure.gather) {
      const peer = this.#core.peers.get(pod);
      if (peer === undefined || this.#parts.evidence.peerDeath(peer) !== undefined) continue;
      if (peer.link?.greeted === true && !tenure.repairs.has(pod))
        this.#parts.repairs.start(state, peer, 'gather');
      const deadlineMs = Math.max(tenure.electedAtMs, peer.reportedAtMs) + GATHER_TIMEOUT_MS;
      if (this.#core.nowMs < deadlineMs) {
        waiting = true;
        this.#core.wakeAt(deadlineMs);
      }
    }
    return !waiting;
  }

  /** Whether the pods whose copies are missing are enough to have been the owner and all its standbys, or to have held a lease. */
  #awaitsAbsentPods({ electedAtMs, gather, takeover }: Tenure): boolean {
    const deadlineMs = electedAtMs + ABSENT_PODS_MS;
    if (!this.#hasRestored || takeover.inSync || this.#core.nowMs >= deadlineMs) return false;
    const { evidence, roster } = this.#parts;
    // A pod that this process has seen dying is not waited for.
    const absent = [...gather].filter((pod) => this.#core.peers.get(pod)?.boot === '' || evidence.alive(pod));
    const voters = roster.members.filter(({ pod, role }) => role === 'witness' || absent.includes(pod));
    const couldActAlone = absent.length > 0 && voters.length >= roster.majority;
    if (!couldActAlone && absent.length <= this.#core.settings.replicationFactor) return false;
    this.#core.wakeAt(deadlineMs);
    return true;
  }

  #activate(state: ShardState, tenure: Tenure): void {
    tenure.phase = 'active';
    tenure.leaseReported = true;
    for (const pod of tenure.gather)
      if (this.#parts.evidence.alive(pod))
        this.#core.note(
          'copies-timeout',
          { shard: state.shard, pod },
          `${pod} is alive but did not send its replicas in time`,
        );
    tenure.repairs.clear();
    const records = state.store.records();
    for (const peer of this.#core.greetedPeers()) if (peer.role === 'proxy') peer.heldShards.add(state.shard);
    const { attendedAtMs, previousSite, ...takeover } = tenure.takeover;
    // No message has waited for a copy in another site, so only a handover makes it complete.
    const inSync = takeover.inSync && (takeover.reason !== 'dead' || previousSite === this.#core.site);
    const { history, isEmpty } = state.store;
    const restored = history.isRestored || (takeover.previous === undefined && !isEmpty);
    history.isRestored = false;
    this.#core.emit({
      kind: 'takenOver',
      shard: state.shard,
      epoch: tenure.epoch,
      ...takeover,
      inSync,
      unattendedMs: this.#core.nowMs - attendedAtMs,
      restored,
      records,
    });
    this.#core.wakeAt(this.#core.nowMs);
  }

  #stopOwning(state: ShardState, tenure: Tenure, owner: Owner): void {
    state.tenure = undefined;
    state.copy = { epoch: 0, sequence: tenure.log.sequence, synced: false };
    state.store.loadMissingBytes((key) => this.#core.settings.source.read(state.shard, key));
    this.#core.emit({ kind: 'lost', shard: state.shard, epoch: tenure.epoch, owner });
    this.announceCopy(state);
  }
}

/** Whether every standby has acknowledged every change. */
function isFullyReplicated({ standbys, streams, log }: Tenure): boolean {
  return standbys.every((pod) => {
    const stream = streams.get(pod);
    return stream?.state === 'synced' && stream.acknowledged >= log.sequence;
  });
}

/** Whether a voter refuses the lease although it knows no newer owner: it considers this pod deaf. */
function isWithheld({ renewed, granted, epoch, owner }: LeaseAnswer): boolean {
  return !renewed && granted <= epoch && owner?.epoch === epoch;
}

function digestOf(shard: string, owner: Owner | undefined): number {
  return owner === undefined
    ? 0
    : hashText(`${shard}\n${String(owner.epoch)}\n${owner.pod}\n${owner.boot}`) >>> 1;
}
