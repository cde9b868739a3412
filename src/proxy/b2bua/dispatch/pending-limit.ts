import type { MemoryBudget } from '../../../runtime/memory-budget.ts';
import { MAX_PENDING_BYTES } from './pending-request.ts';

/** The number of tables that split the memory share evenly: one for held requests, and one for forwarded requests. */
const TABLES = 2;

/**
 * Counts a table of pending requests in the memory budget. Returns a function that says how many bytes the table may
 * take now.
 */
export function pendingLimit(memory: MemoryBudget, usedBytes: () => number): () => number {
  const account = memory.open('held', usedBytes);
  return () => Math.min(MAX_PENDING_BYTES, account.limit() / TABLES);
}
