import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { CallTable } from '../calls/call-table.ts';
import { CALLS_SHARE, heapBytes } from './transaction-limits.ts';

/** The room that this pod has for calls and subscriptions. */
export class CallRoom {
  readonly #calls: CallTable;
  readonly #maxDialogs: number;
  readonly #callBytes: number;

  constructor({ callBytes, maxDialogs }: ProxyConfig['limits'], calls: CallTable) {
    this.#calls = calls;
    this.#maxDialogs = maxDialogs;
    this.#callBytes = callBytes ?? heapBytes(CALLS_SHARE);
  }

  /** Whether the calls of this pod stay below a share of their limits, in number and in memory. */
  hasRoom(share = 1): boolean {
    return this.#calls.size < share * this.#maxDialogs && this.#calls.bytes < share * this.#callBytes;
  }

  /** Whether the calls of this pod may take more memory. */
  hasMemory(): boolean {
    return this.#calls.bytes < this.#callBytes;
  }
}
