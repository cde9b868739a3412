import type { MemoryBudget } from '../../../runtime/memory-budget.ts';
import { MAX_PENDING_BYTES } from './pending-request.ts';

/** Held and forwarded requests have half of the share each. */
const TABLES = 2;

/** Counts a table of pending requests in the budget. Returns how many bytes the table may take at the moment. */
export function pendingLimit(memory: MemoryBudget, usedBytes: () => number): () => number {
  const account = memory.open('held', usedBytes);
  return () => Math.min(MAX_PENDING_BYTES, account.limit() / TABLES);
}
