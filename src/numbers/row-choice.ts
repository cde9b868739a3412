import { groupBy } from '../common/group-by.ts';
import { sortedBy } from '../common/order.ts';
import { orderForCall } from '../common/rendezvous.ts';
import { MINUTE_MS } from '../common/time-units.ts';
import type { NumberRow, RowOrder } from '../schema/routing/number-settings.ts';
import { PLAIN_TERMS, type RowTerms } from './row-terms.ts';

/** A row of a table. It has terms if the table obeys them. */
export interface TermRow extends NumberRow {
  readonly terms?: RowTerms;
}

/** A call tries no more targets. */
const MAX_TARGETS = 16;

/** How a table chooses among its rows. */
export interface Choosing {
  readonly order: RowOrder;
  /** Whether some row has a weight of its own. */
  readonly isWeighted: boolean;
}

/**
 * The best row with the further ones, among those of each match, the longest first. Of each target, the longest row in force counts, even if
 * it is blocked. A row that rejects, in whatever state 0.5 has saved it, ends the search, so that only longer ones are exceptions to it.
 */
export function chooseRows(
  matches: Iterable<readonly TermRow[]>,
  choosing: Choosing,
  callId: string,
  nowMs: number,
): NumberRow | undefined {
  const byTarget = new Map<string, TermRow>();
  const open = (): TermRow[] => [...byTarget.values()].filter((row) => termsOf(row).state === 'open');
  for (const rows of matches) {
    const current = inForce(rows, nowMs / MINUTE_MS);
    const refusal = current.find((row) => row.reject !== undefined);
    if (refusal) return ordered(open(), choosing, callId) ?? refusal;
    for (const row of current) if (!byTarget.has(row.target)) byTarget.set(row.target, row);
    if (choosing.order === 'Longest' && open().length > 0) break;
  }
  return ordered(open(), choosing, callId);
}

function termsOf({ terms = PLAIN_TERMS }: TermRow): RowTerms {
  return terms;
}

/** Of the rows of one pattern and target, the one that has begun last replaces the others. */
function inForce(rows: readonly TermRow[], minute: number): TermRow[] {
  const valid = rows.filter((row) => termsOf(row).from <= minute && minute < termsOf(row).until);
  return [...groupBy(valid, ({ target }) => target).values()]
    .flatMap((own) => sortedBy(own, (row) => [-termsOf(row).from]).slice(0, 1))
    .filter((row) => row.reject !== undefined || termsOf(row).state !== 'removed');
}

function ordered(
  rows: readonly TermRow[],
  { isWeighted, order }: Choosing,
  callId: string,
): NumberRow | undefined {
  const shared = isWeighted
    ? orderForCall(rows, callId, (row) => ({ key: row.target, weight: termsOf(row).weight }))
    : rows;
  const [best, ...further] = sortedBy(
    shared,
    ({ priority = Number.MAX_VALUE, rate = Number.MAX_VALUE, terms }) => [
      order === 'Rate' ? rate : 0,
      priority,
      Number(terms?.weight === 0),
    ],
  ).slice(0, MAX_TARGETS);
  return best && further.length > 0 ? { ...best, further } : best;
}
