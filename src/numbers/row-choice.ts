import { groupBy } from '../common/group-by.ts';
import { sortedBy } from '../common/order.ts';
import { orderForCall } from '../common/rendezvous.ts';
import { MINUTE_MS } from '../common/time-units.ts';
import type { NumberReading, NumberRow, RowOrder } from '../schema/routing/number-settings.ts';
import { closenessOf } from './row-callers.ts';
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
 * it is blocked. It loses its rate if a longer prefix has rows, but none in force: the rate for fixed lines says nothing about mobiles.
 * A row that rejects, in whatever state 0.5 has saved it, ends the search, so that only longer ones are exceptions to it.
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
  const best = ordered(offers.inState('open'), choosing, callId);
  const blocked = offers.inState('blocked').map(({ target }) => target);
  return best && blocked.length > 0 ? { ...best, blocked } : (best ?? refusal);
}

/** The row of each target for one call. */
class Offers {
  readonly #minute: number;
  readonly #byTarget = new Map<string, TermRow>();
  readonly #withoutRate = new Set<string>();

  constructor(minute: number) {
    this.#minute = minute;
  }

  /** Takes rows of a target that match equally well, and worse than those before them. */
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

/** The rows for a caller in groups, from those with the longest prefix of the caller to those for everyone. */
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

/** Of the rows of one pattern and target, the one that has begun last replaces the others. Of several such rows, the least favourable counts. */
export function currentOf(rows: readonly TermRow[], minute: number): TermRow | undefined {
  const valid = rows.filter((row) => termsOf(row).from <= minute && minute < termsOf(row).until);
  if (valid.length < 2) return valid[0];
  return sortedBy(valid, (row) => {
    const { from, rate, state } = termsOf(row);
    return [-from, state !== 'blocked', state === 'removed', -rate];
  })[0];
}

/** For rows of which none is in force: whether their prefix has an unknown rate. A prefix that is yet to be new, or was removed, needs none. */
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
