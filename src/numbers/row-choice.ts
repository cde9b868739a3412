// Chooses the rows for a call in a table with terms: which row of each target is in force, and in which order the
// targets are tried.

import { groupBy } from '../common/group-by.ts';
import { sortedBy } from '../common/order.ts';
import { orderForCall } from '../common/rendezvous.ts';
import { MINUTE_MS } from '../common/time-units.ts';
import type { NumberReading, NumberRow, RowOrder } from '../schema/routing/number-settings.ts';
import { closenessOf } from './row-callers.ts';
import { FORBIDDEN, PLAIN_TERMS, type RowTerms } from './row-terms.ts';

/** A row of a table. It has terms if the table uses them. */
export interface TermRow extends NumberRow {
  readonly terms?: RowTerms | undefined;
}

/** The most targets that one call tries. */
const MAX_TARGETS = 16;

/** How a table chooses among its rows. */
export interface Choosing {
  readonly order: RowOrder;
  /** Whether some row has a weight of its own. */
  readonly isWeighted: boolean;
}

/**
 * Chooses the best row for a call, with the rows to try next as `further`. `matches` has the rows of each matching
 * pattern, the longest pattern first.
 * For each target, the longest row in force counts, even if it is blocked. That row loses its rate if a longer prefix
 * has rows, but none in force: the rate for fixed lines says nothing about mobiles.
 * A row that rejects ends the search, whatever its state, so that only longer rows are
 * exceptions to it.
 */
export function chooseRows(
  matches: Iterable<readonly TermRow[]>,
  choosing: Choosing,
  { callId = '', callerAt }: NumberReading,
  nowMs: number,
): NumberRow | undefined {
  const minute = nowMs / MINUTE_MS;
  const offers = new Offers(minute);
  let refusal: TermRow | undefined;
  for (const rows of matches) {
    refusal = currentOf(
      rows.filter(({ reject }) => reject !== undefined),
      minute,
    );
    if (refusal) break;
    for (const [target, own] of groupBy(rows, (row) => row.target))
      for (const equals of byCloseness(own, () => callerAt?.(target) ?? '')) offers.consider(target, equals);
    if (choosing.order === 'Longest' && offers.inState('open').length > 0) break;
  }
  return ordered(offers.inState('open'), choosing, callId) ?? refusal;
}

/** The row of a target that counts for a call, if it is blocked. It is returned as a row that rejects. */
export function blockingRow(
  matches: Iterable<readonly TermRow[]>,
  target: string,
  { callerAt }: NumberReading,
  nowMs: number,
): NumberRow | undefined {
  const offers = new Offers(nowMs / MINUTE_MS);
  for (const rows of matches) {
    const own = rows.filter((row) => row.target === target);
    for (const equals of byCloseness(own, () => callerAt?.(target) ?? '')) offers.consider(target, equals);
  }
  const [row] = offers.inState('blocked');
  return row && { ...row, reject: FORBIDDEN };
}

/** The row of each target for one call. */
class Offers {
  readonly #minute: number;
  readonly #byTarget = new Map<string, TermRow>();
  readonly #withoutRate = new Set<string>();

  constructor(minute: number) {
    this.#minute = minute;
  }

  /**
   * Considers the rows of a target that match equally well. Better matches must be passed first, since the first row in
   * force wins.
   */
  consider(target: string, rows: readonly TermRow[]): void {
    if (this.#byTarget.has(target)) return;
    const row = currentOf(rows, this.#minute);
    if (row && termsOf(row).state !== 'removed')
      this.#byTarget.set(target, this.#withoutRate.has(target) ? { ...row, rate: undefined } : row);
    if (!row && lacksRate(rows, this.#minute)) this.#withoutRate.add(target);
  }

  inState(state: RowTerms['state']): TermRow[] {
    return [...this.#byTarget.values()].filter((row) => termsOf(row).state === state);
  }
}

/** Groups the rows that take a caller, from those with the longest prefix of the caller to those for everyone. */
function byCloseness(rows: readonly TermRow[], callerOf: () => string): (readonly TermRow[])[] {
  if (rows.every((row) => termsOf(row).callers === '')) return [rows];
  const caller = callerOf();
  const groups = groupBy(rows, (row) => closenessOf(termsOf(row).callers, caller, row.pattern));
  return sortedBy(groups, ([closeness]) => [-closeness])
    .filter(([closeness]) => closeness >= 0)
    .map(([, group]) => group);
}

export function termsOf({ terms = PLAIN_TERMS }: TermRow): RowTerms {
  return terms;
}

/**
 * The row in force among the rows of one pattern and target: the one that began last. If several began together, the
 * least favourable counts.
 */
export function currentOf(rows: readonly TermRow[], minute: number): TermRow | undefined {
  const valid = rows.filter((row) => termsOf(row).from <= minute && minute < termsOf(row).until);
  if (valid.length < 2) return valid[0];
  return sortedBy(valid, (row) => {
    const { from, rate, state } = termsOf(row);
    return [-from, state !== 'blocked', state === 'removed', -rate];
  })[0];
}

/**
 * Whether the rate of a prefix is unknown, given that none of its rows is in force. A prefix needs no rate if it was
 * removed, or is marked as new and has yet to begin.
 */
export function lacksRate(rows: readonly TermRow[], minute: number): boolean {
  const periods = sortedBy(rows.map(termsOf), ({ from }) => [from]);
  const last = periods.findLast(({ from }) => from <= minute);
  return last ? last.state !== 'removed' : periods[0]?.isNew !== true;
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
