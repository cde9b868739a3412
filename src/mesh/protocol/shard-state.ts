// The state that the parts of the mesh share for each shard. Every pod has a `ShardState`, a claimant also has an
// `Attempt`, and the owner a `Tenure`.

import { ChangeLog } from './change-log.ts';
import { CopyStore } from './copy-store.ts';
import type { TakenOver } from './effects.ts';
import { EndedKeys } from './ended-keys.ts';
import { Lease } from './lease.ts';
import type { Claim, CompareMode, Position, VoteAnswer } from './message.ts';
import type { ClaimReason, Owner } from './owner.ts';

/** Changes kept for standbys that reconnect. */
const LOG_LIMIT = 10_000;

/** This pod's candidacy for a shard. */
export interface Candidacy {
  reason: ClaimReason;
  /** The candidate with the lowest rank wins. */
  rank: number;
  dueAtMs: number;
  inSync: boolean;
  why: string;
  /** What the claim tells voters in a cluster with sites. */
  terms?: Pick<Claim, 'hasExited' | 'waitMs'> | undefined;
}

/** An attempt to become the owner of a shard. */
export interface Attempt extends Candidacy {
  /** Distinguishes it from earlier attempts, whose votes must not count. */
  number: number;
  epoch: number;
  preVote: boolean;
  roster: number;
  deadlineMs: number;
  grantedBy: Set<string>;
  /** When each voter is asked next. */
  askAtMs: Map<string, number>;
  /** The latest answer of each voter that did not grant the claim. */
  rejections: Map<string, VoteAnswer>;
}

/** `repairing`: the standby receives what it lacks. `overrun`: it is too slow, and is compared once it has caught up. */
export type StreamState = 'comparing' | 'repairing' | 'synced' | 'overrun';

/** The owner's ordered stream to one standby. */
export interface StandbyStream {
  readonly pod: string;
  state: StreamState;
  sent: number;
  acknowledged: number;
  /** Frames that are not acknowledged yet, oldest first. */
  unacknowledged: { sequence: number; length: number }[];
  unacknowledgedBytes: number;
  checkedAtMs: number;
}

/** A comparison between the copies of the owner and of one peer (protocol §6). */
export class Repair {
  /** Distinguishes it from earlier comparisons with the same peer. */
  round: number;
  mode: CompareMode;
  /** Versions that the peer has in the buckets that differ. */
  theirs = new Map<string, { epoch: number; version: number }>();
  theirEnds = new EndedKeys();
  /** Records that the peer lacks. */
  sendKeys: string[] = [];
  /** Encoded ends that the peer lacks, one part for each frame. */
  sendEnds: Uint8Array[] = [];
  /** Records that the owner lacks. */
  fetchKeys: string[] = [];
  fetching = false;
  /** Whether the peer's inventory is complete. */
  listed = false;

  constructor(mode: CompareMode, round: number) {
    this.mode = mode;
    this.round = round;
  }
}

/** How this pod has got a shard. */
interface Takeover extends Pick<
  TakenOver,
  'firstEpoch' | 'inSync' | 'previous' | 'reason' | 'restarted' | 'why'
> {
  /** The site of `previous`; '' if unknown. */
  previousSite: string;
  /** When an owner was last known to act for the shard. */
  attendedAtMs: number;
}

/** This pod's state as the owner of a shard in one epoch. */
export class Tenure {
  epoch: number;
  readonly takeover: Takeover;
  phase: 'gathering' | 'active' | 'paused' = 'gathering';
  electedAtMs: number;
  /** Pods whose copies have not been fetched yet. Dead ones stay here in case they come back in time. */
  gather: Set<string>;
  lease = new Lease();
  leaseReported = false;
  /** When to claim a new epoch because a voter no longer renews the lease; Infinity if not needed. */
  renewAtMs = Infinity;
  pausedAtMs = Infinity;
  /** Handovers in a row that the receiver did not complete in time. */
  expiredHandovers: number;
  /** The receiver of a planned move, which needs a copy first. */
  nextOwner: string | undefined;
  log: ChangeLog;
  /** Lowest sequence at which a standby can resume; earlier changes may be missing from the log. */
  resumeFrom = 0;
  /** Sequence of the last change that was put into a frame. */
  flushed: number;
  /** Whether a pending change must be sent at once. */
  prompt = false;
  /** When the oldest pending change was made. */
  dirtySinceMs: number;
  /** In the order in which they would succeed this pod. */
  standbys: string[];
  streams = new Map<string, StandbyStream>();
  repairs = new Map<string, Repair>();
  /** Highest sequence that a standby in sync has acknowledged. */
  acknowledged: number;
  inSyncReported = 0;
  /** The last `remoteCopies` effect. */
  remote = { inSync: 0, acknowledged: 0 };
  heartbeatAtMs = -Infinity;
  /** When a heartbeat last went to all pods, and not only to the standbys. */
  announcedAtMs = -Infinity;

  /** The new owner still has to fetch the copies of the pods in `gather`. */
  constructor(
    state: ShardState,
    attempt: Attempt & { restarted: boolean },
    gather: Set<string>,
    nowMs: number,
  ) {
    const { tenure: former, copy, owner: previous, ownerSite: previousSite } = state;
    const { epoch, inSync, reason, restarted, why } = attempt;
    this.epoch = epoch;
    // An owner that renews before it has acted still has to report its takeover.
    this.takeover =
      former?.phase === 'gathering'
        ? former.takeover
        : {
            firstEpoch: epoch,
            reason,
            previous,
            previousSite,
            inSync,
            restarted,
            why,
            attendedAtMs: state.store.currentAtMs,
          };
    this.electedAtMs = nowMs;
    this.gather = gather;
    this.expiredHandovers = former?.expiredHandovers ?? 0;
    this.flushed = Math.max(former?.log.sequence ?? 0, copy.sequence);
    this.log = new ChangeLog(this.flushed, LOG_LIMIT);
    this.dirtySinceMs = nowMs;
    this.standbys = former?.standbys ?? [];
    this.acknowledged = former?.acknowledged ?? 0;
  }
}

/** Everything that this pod knows about a shard. */
export class ShardState {
  shard: string;
  /** The pod that should own it at first, followed by preferred standbys; undefined if the shard is not configured. */
  placement: readonly string[] | undefined;
  /** Its home site, if the program has named one. */
  home: string | undefined;
  /** Whether the shard is no longer configured: it is dropped when it has no records. */
  removed: boolean;
  store = new CopyStore();
  /** The newest known owner, dead or alive. */
  owner: Owner | undefined;
  ownerSinceMs: number;
  /** The owner's site, which is remembered when the owner stops being a peer; '' if unknown. */
  ownerSite = '';
  /** The owner's standbys in order, from its last heartbeat. */
  standbys: string[] = [];
  heartbeatAtMs = -Infinity;
  heartbeatSequence = 0;
  /** Awake time since which the owner has reported that it hears nobody; Infinity while it does not. */
  deafSinceAwakeMs = Infinity;
  /** When the owner last asked for its lease. */
  leaseAskedAtMs: number;
  /** Since when there has been no living owner; Infinity while there is one. */
  orphanSinceMs: number;
  /** When a voter last refused a claim of this pod because it still hears the owner, or has not missed it for long enough. */
  ownerDefendedAtMs = -Infinity;
  /** The owner's permission to take the shard over (protocol §5). */
  release: { epoch: number; to: string; sequence: number } | undefined;
  /** How far this pod's copy is as a standby. */
  copy: Omit<Position, 'shard'> = { epoch: 0, sequence: 0, synced: false };
  /** When this voter last granted the shard, or repeated that grant. */
  grantedAtMs = -Infinity;
  /** Highest epoch that a voter has reported as granted to another process. */
  highestGrantSeen = 0;
  attempt: Attempt | undefined;
  nextAttemptMs: number;
  /** Why the last claim failed, so that each reason is logged once. */
  claimFailure = '';
  /** Undefined if this pod does not own the shard. */
  tenure: Tenure | undefined;

  constructor(shard: string, removed: boolean, nowMs: number) {
    this.shard = shard;
    this.removed = removed;
    this.ownerSinceMs = nowMs;
    this.leaseAskedAtMs = nowMs;
    this.orphanSinceMs = nowMs;
    this.nextAttemptMs = nowMs;
  }
}
