import { getHeapStatistics } from 'node:v8';
import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { Transactions } from '../transactions/transactions.ts';

/** Requests of existing calls are still accepted when a limit is exceeded by this factor. */
const RESERVE = 1.25;
/** Share of the memory for transactions that one call may take: its endpoints may work together against all others. */
const CALL_SHARE = 1 / 50;
/** Shares of the heap that transactions and calls may take by default. The rest is for what they cause besides. */
const TRANSACTIONS_SHARE = 1 / 6;
export const CALLS_SHARE: number = 1 / 3;

/** A share of the heap that this process may use, in bytes. */
export function heapBytes(share: number): number {
  return getHeapStatistics().heap_size_limit * share;
}

/** Decides whether the pod has room for another transaction. */
export class TransactionLimits {
  readonly #open: Transactions;
  readonly #count: number;
  readonly #bytes: number;

  constructor(
    { transactions, transactionBytes }: Pick<ProxyConfig['limits'], 'transactionBytes' | 'transactions'>,
    open: Transactions,
  ) {
    this.#open = open;
    this.#count = transactions;
    this.#bytes = transactionBytes ?? heapBytes(TRANSACTIONS_SHARE);
  }

  /** `bytesOfCall`: what the transactions take of the call that the request belongs to; undefined if it belongs to none. */
  hasRoom(bytesOfCall?: number): boolean {
    if (bytesOfCall !== undefined && bytesOfCall > CALL_SHARE * this.#bytes) return false;
    const factor = bytesOfCall === undefined ? 1 : RESERVE;
    return this.#open.count < this.#count * factor && this.#open.bytes < this.#bytes * factor;
  }
}
