import type { MemoryAccount, MemoryBudget } from '../../runtime/memory-budget.ts';
import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { CallTable } from '../calls/call-table.ts';

/** The room that this pod has for calls and subscriptions. */
export class CallRoom {
  readonly #calls: CallTable;
  readonly #maxDialogs: number;
  readonly #memory: MemoryAccount;

  constructor({ callBytes, maxDialogs }: ProxyConfig['limits'], calls: CallTable, memory: MemoryBudget) {
    this.#calls = calls;
    this.#maxDialogs = maxDialogs;
    this.#memory = memory.open('calls', () => calls.bytes, callBytes);
  }

  /** Whether the calls of this pod stay below a share of their limits, in number and in memory. */
  hasRoom(share = 1): boolean {
    return this.#calls.size < share * this.#maxDialogs && this.#memory.hasRoom(share);
  }

  /** Whether the calls of this pod may take more memory. */
  hasMemory(): boolean {
    return this.#memory.hasRoom();
  }
}
