import type { MemoryAccount, MemoryBudget } from '../../../runtime/memory-budget.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Calls } from '../../calls/call-table.ts';

type RoomConfig = Pick<ProxyConfig, 'limits' | 'replication'>;

/** The room that this pod has for calls and subscriptions. */
export class CallRoom {
  readonly #config: RoomConfig;
  readonly #calls: Calls;
  readonly #memory: MemoryAccount;
  readonly #copyShare: number;

  constructor(config: RoomConfig, calls: Calls, memory: MemoryBudget) {
    this.#config = config;
    this.#calls = calls;
    this.#memory = memory.open(
      'calls',
      () => calls.bytes,
      () => config.limits.callBytes,
    );
    this.#copyShare = memory.shares.copies;
  }

  /** Whether the calls of this pod stay below a share of their limits, in number and in memory. */
  hasRoom(share = 1): boolean {
    return this.#calls.size < share * this.#config.limits.maxDialogs && this.hasMemory(share);
  }

  /** Whether the calls of this pod may take more memory. */
  hasMemory(share = 1): boolean {
    return this.#memory.hasRoom(share) && this.#calls.copyBytes < share * this.#maxCopyBytes;
  }

  /**
   * The limit on the memory of one copy of this pod's calls. A standby cannot refuse a copy, so each owner keeps its
   * copies within the share that every pod reserves for the copies of other pods.
   */
  get #maxCopyBytes(): number {
    const { limits, replication } = this.#config;
    return limits.callBytes === undefined ? this.#copyShare / replication.factor : Infinity;
  }
}
