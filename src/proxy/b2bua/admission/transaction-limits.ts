import type { MemoryAccount, MemoryBudget } from '../../../runtime/memory-budget.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Transactions } from '../../transactions/transactions.ts';

/** Requests of existing calls are still accepted when a limit is exceeded by this factor. */
const RESERVE = 1.25;
/**
 * The share of the memory for transactions that one call may take, since its endpoints could together exhaust it for
 * all other calls.
 */
const CALL_SHARE = 1 / 50;
/**
 * A call whose transactions take fewer bytes than this gets its requests through even if other things have filled the
 * pod's memory, as after a takeover.
 */
const QUIET_CALL_BYTES = 16_000;

/** Decides whether the pod has room for another transaction. */
export class TransactionLimits {
  readonly #config: Pick<ProxyConfig, 'limits'>;
  readonly #open: Transactions;
  readonly #memory: MemoryAccount;
  readonly #share: number;

  constructor(config: Pick<ProxyConfig, 'limits'>, open: Transactions, memory: MemoryBudget) {
    this.#config = config;
    this.#open = open;
    this.#memory = memory.open(
      'transactions',
      () => open.bytes,
      () => config.limits.transactionBytes,
    );
    this.#share = memory.shares.transactions;
  }

  /**
   * Whether another transaction fits. `bytesOfCall` is the memory of the transactions of the request's call; undefined
   * for a request outside calls.
   */
  hasRoom(bytesOfCall?: number): boolean {
    const { transactionBytes = this.#share, transactions } = this.#config.limits;
    if (bytesOfCall !== undefined && bytesOfCall > CALL_SHARE * transactionBytes) return false;
    const factor = bytesOfCall === undefined ? 1 : RESERVE;
    const isQuiet = bytesOfCall !== undefined && bytesOfCall < QUIET_CALL_BYTES;
    const hasMemory = isQuiet ? this.#memory.isWithinShare(factor) : this.#memory.hasRoom(factor);
    return this.#open.count < transactions * factor && hasMemory;
  }
}
