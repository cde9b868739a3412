import { MEMORY_SHARES, type MemoryShares } from './memory-shares.ts';

/** This much of its share is left to each kind, whatever the others take, so that a flood of one kind does not stop all others. */
const GUARANTEED = 1 / 4;

/** The kinds whose shares add up to more than there is. */
export type PooledKind = 'calls' | 'connections' | 'held' | 'registrations' | 'transactions';

/** The memory of one kind. */
export interface MemoryAccount {
  /** How much the kind may take at the moment, in bytes. */
  limit(): number;
  /** Whether the kind takes less than its limit, multiplied by `factor`. */
  hasRoom(factor?: number): boolean;
}

/** The memory of one pod. Each kind may take its share, as long as all kinds together stay within the pool. */
export class MemoryBudget {
  readonly shares: MemoryShares;
  readonly #users: { kind: PooledKind; usedBytes: () => number }[] = [];

  constructor(shares: MemoryShares = MEMORY_SHARES) {
    this.shares = shares;
  }

  /**
   * Counts `usedBytes` towards a kind; several users of a kind have one share together. A limit that the config sets, `fixedBytes`,
   * replaces the share, and keeps the user out of the pool.
   */
  open(kind: PooledKind, usedBytes: () => number, fixedBytes?: number): MemoryAccount {
    if (fixedBytes !== undefined)
      return { limit: () => fixedBytes, hasRoom: (factor = 1) => usedBytes() < factor * fixedBytes };
    this.#users.push({ kind, usedBytes });
    return {
      limit: () => this.#limitOf(kind),
      hasRoom: (factor = 1) => this.#usedBy(kind) < factor * this.#limitOf(kind),
    };
  }

  #usedBy(kind: PooledKind): number {
    let bytes = 0;
    for (const user of this.#users) if (user.kind === kind) bytes += user.usedBytes();
    return bytes;
  }

  #limitOf(kind: PooledKind): number {
    let left = this.shares.pool;
    for (const user of this.#users) if (user.kind !== kind) left -= user.usedBytes();
    const share = this.shares[kind];
    return Math.max(GUARANTEED * share, Math.min(share, left));
  }
}
