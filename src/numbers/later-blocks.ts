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
    if (later <= position || !route.reject || route.from !== own.from) continue;
    if (!takesCalls(route) || !coversSenders(matchOf(own), matchOf(route))) continue;
    for (const pattern of requestUrisOf(route)) {
      const beginning = beginningOf(pattern);
      const row = /^\+?\d+$/.test(beginning) ? table.find(beginning, { international }) : undefined;
      if (row && takesAll(row, pattern) && requestUrisOf(own).some((each) => coversUri(each, pattern)))
        problems.add(
          row,
          `${row.pattern} takes the calls that routes[${later}] is to block with ${pattern}: move the block above routes[${position}]`,
        );
    }
  }
}

function takesCalls(route: DraftRoute): boolean {
  return (matchOf(route).methods ?? DEFAULT_METHODS).includes('INVITE');
}

/** Whether the row for the beginning of a pattern sends all numbers of the pattern to a target. */
function takesAll({ pattern: ofRow, reject }: NumberRow, pattern: string): boolean {
  return reject === undefined && (ofRow.endsWith('*') || !pattern.includes('*'));
}
