import { beginningOf } from '../common/request-uri-pattern.ts';
import { coversSenders, coversUri } from '../schema/routing/covering-conditions.ts';
import { DEFAULT_METHODS } from '../schema/routing/match-settings.ts';
import { isInternational, type NumberRow, type NumbersConfig } from '../schema/routing/number-settings.ts';
import type { DraftRoute } from '../schema/routing/routing-draft.ts';
import { matchOf, requestUrisOf } from '../schema/routing/unreachable-routes.ts';
import type { NumberTable } from './number-table.ts';
import type { TableProblems } from './table-problems.ts';

/** Reports each block below the route at `position` whose numbers a row of that route's table sends to a target first. */
export function checkLaterBlocks(
  routes: readonly DraftRoute[],
  { numbers, position, table }: { numbers: NumbersConfig; position: number; table: NumberTable },
  problems: TableProblems,
): void {
  const own = routes[position] ?? {};
  if (!takesCalls(own) || (numbers.lookUp ?? 'RequestUri') !== 'RequestUri') return;
  const international = isInternational(numbers, table);
  for (const [later, route] of routes.entries()) {
    if (later <= position || !isBlockWithin(own, route)) continue;
    for (const pattern of requestUrisOf(route)) {
      const row = rowTaking(table, pattern, international);
      if (row && requestUrisOf(own).some((each) => coversUri(each, pattern)))
        problems.add(
          row,
          `${row.pattern} takes the calls that routes[${later}] is to block with ${pattern}: move the block above routes[${position}]`,
        );
    }
  }
}

/** Whether a route blocks only calls of senders that `own` is for. */
function isBlockWithin(own: DraftRoute, route: DraftRoute): boolean {
  return (
    route.reject !== undefined &&
    route.from === own.from &&
    takesCalls(route) &&
    coversSenders(matchOf(own), matchOf(route))
  );
}

function takesCalls(route: DraftRoute): boolean {
  return (matchOf(route).methods ?? DEFAULT_METHODS).includes('INVITE');
}

/** The row that sends all numbers of a pattern to a target, if there is one. */
function rowTaking(
  table: NumberTable,
  pattern: string,
  international: boolean | undefined,
): NumberRow | undefined {
  const beginning = beginningOf(pattern);
  const row = /^\+?\d+$/.test(beginning) ? table.find(beginning, { international }) : undefined;
  return row && row.reject === undefined && (row.pattern.endsWith('*') || !pattern.includes('*'))
    ? row
    : undefined;
}
