// A block is dead if an earlier route lets its numbers through. The checks of a config find that among routes; this finds it with tables.

import type { Dialing } from '../common/phone-number.ts';
import { beginningOf } from '../common/request-uri-pattern.ts';
import { senderDialings } from '../schema/routing/dialing-settings.ts';
import {
  isInternational,
  sourceOf,
  type NumberRow,
  type NumbersConfig,
} from '../schema/routing/number-settings.ts';
import { requestUrisOf, Takers, type Taker } from '../schema/routing/route-takers.ts';
import type { DraftRoute } from '../schema/routing/routing-draft.ts';
import type { NumberTable } from './number-table.ts';
import type { TableProblems } from './table-problems.ts';
import type { TableOf, TableRouting } from './table-routing.ts';

/** A pod checks while it carries calls, so of a longer list only the first rows are compared. */
const MAX_COMPARED_ROWS = 20_000;

/** A route of the listener, with its table if it has one. `isOwn`: that is the table which is checked. */
interface Step {
  readonly position: number;
  readonly route: DraftRoute;
  readonly table?: NumberTable;
  readonly taking?: (pattern: string) => NumberRow | undefined;
  readonly isOwn?: boolean;
}

/** A pattern or row that rejects, and the route that takes its calls first. */
interface DeadBlock {
  readonly pattern: string;
  readonly row?: NumberRow;
  readonly taker: Taker;
}

/** Reports the blocks at a listener that are dead, if the table `source` has the block or takes its calls. */
export function checkDeadBlocks(
  { listener, source }: { readonly listener: string | undefined; readonly source: string },
  routing: TableRouting,
  tableOf: TableOf,
  problems: TableProblems,
): void {
  const takers = new Takers();
  const dialings = senderDialings(routing, listener ?? '');
  const steps = routing.routes.flatMap((route, position): Step | [] => {
    const { from, numbers } = route;
    if (from !== listener) return [];
    if (!numbers) return { position, route };
    const table = (numbers.lookUp ?? 'RequestUri') === 'RequestUri' ? tableOf(sourceOf(numbers)) : undefined;
    return table
      ? {
          position,
          route,
          table,
          taking: rowTaking.bind(undefined, numbers, table),
          isOwn: sourceOf(numbers) === source,
        }
      : [];
  });
  const own = steps.filter(({ isOwn }) => isOwn).map(({ position }) => position);
  const [first = Infinity] = own;
  for (const [index, { isOwn, position, route, table, taking }] of steps.entries()) {
    const dead = index > 0 && position >= first ? firstDead(route, table, takers, dialings) : undefined;
    const place = isOwn ? dead?.row : dead && own.includes(dead.taker.position) && dead.taker.row;
    if (dead && place) problems.add(place, messageOn(dead, position, place));
    takers.add(route, position, taking);
  }
}

/** The block of a route whose calls are taken by the earliest route. */
function firstDead(
  route: DraftRoute,
  table: NumberTable | undefined,
  takers: Takers,
  dialings: readonly (Dialing | undefined)[],
): DeadBlock | undefined {
  const international = table && isInternational(route.numbers as NumbersConfig, table);
  let first: DeadBlock | undefined;
  let compared = 0;
  for (const block of table?.rejectingRows() ?? (route.reject ? requestUrisOf(route) : [])) {
    if (++compared > MAX_COMPARED_ROWS) break;
    const { pattern, ...row } =
      typeof block === 'string' ? { pattern: block } : { pattern: block.pattern, row: block };
    const taker = takers.firstPassing(route, pattern, dialings, international);
    if (taker && taker.position < (first?.taker.position ?? Infinity)) first = { pattern, ...row, taker };
  }
  return first;
}

function messageOn({ pattern, row, taker }: DeadBlock, position: number, place: NumberRow): string {
  const [block, earlier] = [`routes[${position}]`, `routes[${taker.position}]`];
  return place === row
    ? `${pattern} blocks nothing, because ${earlier} takes these calls first: move ${block} above that route`
    : `${place.pattern} takes the calls that ${block} is to block with ${pattern}: move the block above ${earlier}`;
}

/** The row that takes all numbers of a pattern, if there is one. */
function rowTaking(numbers: NumbersConfig, table: NumberTable, pattern: string): NumberRow | undefined {
  const beginning = beginningOf(pattern);
  const international = isInternational(numbers, table);
  const row = /^\+?\d+$/.test(beginning) ? table.find(beginning, { international }) : undefined;
  return row && (row.pattern.endsWith('*') || !pattern.includes('*')) ? row : undefined;
}
