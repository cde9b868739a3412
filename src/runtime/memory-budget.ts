import { MEMORY_SHARES, type MemoryShares } from './memory-shares.ts';
import { ResidentMemory, type MemoryGauge } from './resident-memory.ts';

/** This much of its share is left to each kind, whatever the others take, so that a flood of one kind does not stop all others. */
const GUARANTEED = 1 / 4;
/** Replaces `GUARANTEED` when the process is close to its memory limit. */
const GUARANTEED_IF_CRITICAL = 1 / 16;

/** The kinds whose shares add up to more than there is. */
export type PooledKind = 'calls' | 'connections' | 'held' | 'registrations' | 'transactions';

/** The memory of one kind. */
export interface MemoryAccount {
  /** How much the kind may take at the moment, in bytes. */
  limit(): number;
  /** Whether the kind takes less than its limit, multiplied by `factor`. */
  hasRoom(factor?: number): boolean;
  /** Like `hasRoom`, but against the kind's whole share, whatever the other kinds take. */
  isWithinShare(factor: number): boolean;
}

/** The memory of one pod. Each kind may take its share, as long as all kinds together stay within the pool. */
export class MemoryBudget {
  readonly shares: MemoryShares;
  readonly #users: { kind: PooledKind; usedBytes: () => number }[] = [];
  readonly #resident: ResidentMemory | undefined;

  /** Only a pod that is alone in its process has a `gauge`. */
  constructor(shares: MemoryShares = MEMORY_SHARES, gauge?: MemoryGauge) {
    this.#resident = gauge && new ResidentMemory(gauge);
    this.shares = shares;
  }

  /**
   * Counts `usedBytes` towards a kind; several users of a kind have one share together. A limit that the config sets, `fixedBytes`,
   * replaces the share, and keeps the user out of the pool for as long as it is set.
   */
  open(kind: PooledKind, usedBytes: () => number, fixedBytes?: () => number | undefined): MemoryAccount {
    this.#users.push({ kind, usedBytes: () => (fixedBytes?.() === undefined ? usedBytes() : 0) });
    const used = (): number => (fixedBytes?.() === undefined ? this.#usedBy(kind) : usedBytes());
    const limit = (): number => fixedBytes?.() ?? this.#limitOf(kind);
    return {
      limit,
      hasRoom: (factor = 1) => used() < factor * limit(),
      isWithinShare: (factor) => used() < factor * (fixedBytes?.() ?? this.shares[kind]),
    };
  }

  #usedBy(kind: PooledKind): number {
    let bytes = 0;
    for (const user of this.#users) if (user.kind === kind) bytes += user.usedBytes();
    return bytes;
  }

  #limitOf(kind: PooledKind): number {
    let used = 0;
    for (const user of this.#users) used += user.usedBytes();
    const pool = Math.min(this.shares.pool, this.#resident?.poolBytes(used) ?? Infinity);
    const share = this.shares[kind];
    const guaranteed = this.#resident?.isCritical === true ? GUARANTEED_IF_CRITICAL : GUARANTEED;
    return Math.max(guaranteed * share, Math.min(share, pool - used + this.#usedBy(kind)));
  }
}
