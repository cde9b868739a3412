import type { MemoryAccount, MemoryBudget } from '../../runtime/memory-budget.ts';
import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { CallTable } from '../calls/call-table.ts';

/** The room that this pod has for calls and subscriptions. */
export class CallRoom {
  readonly #calls: CallTable;
  readonly #maxDialogs: number;
  readonly #memory: MemoryAccount;
  /** A standby cannot refuse a copy, so each owner keeps its copies within the share that every pod has for those of others. */
  readonly #maxCopyBytes: number;

  constructor(
    { limits: { callBytes, maxDialogs }, replication }: Pick<ProxyConfig, 'limits' | 'replication'>,
    calls: CallTable,
    memory: MemoryBudget,
  ) {
    this.#calls = calls;
    this.#maxDialogs = maxDialogs;
    this.#memory = memory.open('calls', () => calls.bytes, callBytes);
    this.#maxCopyBytes = callBytes === undefined ? memory.shares.copies / replication.factor : Infinity;
  }

  /** Whether the calls of this pod stay below a share of their limits, in number and in memory. */
  hasRoom(share = 1): boolean {
    return this.#calls.size < share * this.#maxDialogs && this.hasMemory(share);
  }

  /** Whether the calls of this pod may take more memory. */
  hasMemory(share = 1): boolean {
    return this.#memory.hasRoom(share) && this.#calls.copyBytes < share * this.#maxCopyBytes;
  }
}
