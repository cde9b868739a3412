import type { CdrQueue } from '../../cdr/cdr-queue.ts';
import type { Finding } from './problem-list.ts';

/** What keeps CDRs from their receiver. `waiting` counts those of all pods. */
export function cdrProblems(delivery: CdrQueue['delivery'], waiting: number): Finding[] {
  const { dropped, lastError } = delivery;
  const error = lastError === undefined ? '' : `; the last error is: ${lastError}`;
  const found: Finding[] = [];
  if (dropped.recent) {
    const { answered, count, why } = dropped.recent;
    found.push({
      kind: 'CdrsDropped',
      what: `CDRs were dropped: ${count}, of which ${answered} of answered calls, because ${why}${error}`,
    });
  }
  if (lastError !== undefined)
    found.push({ kind: 'CdrsWaiting', what: `the CDR receiver fails; CDRs that wait: ${waiting}${error}` });
  return found;
}
