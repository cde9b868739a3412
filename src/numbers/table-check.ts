import { byName } from '../common/by-name.ts';
import { didYouMean } from '../schema/base/did-you-mean.ts';
import { DocumentPosition } from '../schema/base/document-position.ts';
import { sourceOf, type NumbersConfig } from '../schema/routing/number-settings.ts';
import type { Problem } from '../schema/base/problem.ts';
import { checkFamilies } from '../schema/config/proxy-config-checks.ts';
import { openTrunkCauses } from '../schema/routing/access-checks.ts';
import { plainMediaCauses } from '../schema/routing/encrypted-media.ts';
import type { DraftRoute } from '../schema/routing/routing-draft.ts';
import { plainTextCauses } from '../schema/routing/secured-target.ts';
import { checkTransports } from '../schema/routing/transport-checks.ts';
import { checkDeadBlocks } from './dead-blocks.ts';
import { checkDeclaredReading } from './declared-reading.ts';
import type { NumberTable } from './number-table.ts';
import { quoted, TableProblems } from './table-problems.ts';
import type { TableOf, TableRouting } from './table-routing.ts';
import { refuseOddities } from './table-warnings.ts';

/** With more targets than this, no "did you mean" is offered, since the search would hold up calls. */
const MAX_SUGGESTED = 256;

/** The tables that routes name, by `sourceOf`. */
export function tablesIn({ routes }: Pick<TableRouting, 'routes'>): Map<string, NumbersConfig> {
  return new Map(routes.flatMap(({ numbers }) => (numbers ? [[sourceOf(numbers), numbers]] : [])));
}

/**
 * The problems of a table, followed by one for each of its targets that does not exist, or that its routes cannot send
 * to, and by those that it has only with the settings and the order of these routes.
 */
export function checkTable(
  source: string,
  { problems: earlier, table }: { readonly table: NumberTable; readonly problems?: TableProblems },
  routing: TableRouting,
  otherTables: TableOf = () => undefined,
): TableProblems {
  const own = routing.routes.flatMap((route) => {
    const { numbers } = route;
    return numbers && sourceOf(numbers) === source ? { ...route, numbers } : [];
  });
  const byRows = own.filter(({ to }) => to === undefined);
  const problems = new TableProblems(earlier);
  if (own.length === 0 || byRows.length > 0) checkTargets(byRows, table, routing, problems);
  refuseOddities(source, table, routing, problems);
  const tableOf: TableOf = (each) => (each === source ? table : otherTables(each));
  // A file that could not be read has no rows to judge.
  for (const route of table.size > 0 ? own : []) checkDeclaredReading(route, table, routing, problems);
  for (const listener of new Set(own.map(({ from }) => from)))
    checkDeadBlocks({ listener, source }, routing, tableOf, problems);
  return problems;
}

/**
 * Turns the problems of a table into problems of a config or spec, at the first route that names the table. `root` is
 * the path of the object with the routes.
 */
export function atRoutes(
  source: string,
  messages: readonly string[],
  { routes }: TableRouting,
  root = '',
): Problem[] {
  const at = new DocumentPosition(root);
  const index = routes.findIndex(({ numbers }) => numbers && sourceOf(numbers) === source);
  for (const message of messages)
    at.key('routes').index(index).key('numbers').problem('CONFIG_VALUE', message);
  return at.problems;
}

/** Reports the targets of the rows that do not exist, or that these routes cannot send to. */
function checkTargets(
  routes: readonly DraftRoute[],
  table: NumberTable,
  routing: TableRouting,
  problems: TableProblems,
): void {
  const targets = byName(routing.targets);
  const names = targets.size > MAX_SUGGESTED ? [] : [...targets.keys()].filter((name) => name !== undefined);
  const conflicts = conflictsOf(routes, table, routing);
  for (const { firstRow, name, rows } of table.targets) {
    const why = targets.has(name) ? conflicts.get(name) : unknown(name, problems.isFull ? [] : names);
    if (why === undefined) continue;
    problems.add(table.rowAt(firstRow), rows === 1 ? why : `${why} (the first of ${rows} rows)`);
  }
}

function unknown(name: string, names: readonly string[]): string {
  const near = didYouMean(name, names);
  return `there is no target ${quoted(name)}${near === undefined ? '' : `; did you mean ${near}?`}`;
}

/**
 * Why targets of a table cannot be called, by their names. It runs the checks of a config on a made-up route for each
 * target.
 */
function conflictsOf(
  own: readonly DraftRoute[],
  table: NumberTable,
  routing: TableRouting,
): Map<string | undefined, string> {
  if (own.some(({ via }) => via === undefined))
    return new Map(
      table.targets.map(({ name }) => [name, `the route has no via, which it needs to call target ${name}`]),
    );
  const routes = [...new Set(own.map(({ via = '' }) => via))].flatMap((via) =>
    table.targets.map(({ name }) => ({ to: name, via })),
  );
  const document = { ...routing, routes };
  const root = new DocumentPosition();
  checkTransports(document, root);
  checkFamilies(document, root);
  const conflicts = new Map<string | undefined, string>();
  for (const { message, path } of root.problems) {
    const route = routes[Number(/^routes\[(\d+)\]/.exec(path)?.[1])];
    if (route) conflicts.set(route.to, `via of the route ${message}`);
  }
  const causesOf = plainTextCauses(document);
  const guards = [openTrunkCauses(routing), plainMediaCauses(routing)];
  const named = new Set<string | undefined>(table.targets.map(({ name }) => name));
  for (const [name, target] of byName(routing.targets)) {
    if (!named.has(name)) continue;
    const ways = own.map((route) => onlyTo(route, name));
    const [unguarded] = ways.flatMap((route) => guards.flatMap((guard) => guard(route) ?? []));
    if (unguarded !== undefined) conflicts.set(name, unguarded);
    const [cause] = causesOf(target);
    if (cause !== undefined) conflicts.set(name, `tls of target ${name} has no effect, because ${cause}`);
    if (target.mediaRelays) conflicts.set(name, `target ${name} has media relays, which take no calls`);
  }
  return conflicts;
}

/** A route with the conditions and relays of this one, which leads to one target. */
function onlyTo({ from, match, media, numbers, via }: DraftRoute, to: string | undefined): DraftRoute {
  return { from, match, media, to, via, ...(numbers?.order && { numbers: { order: numbers.order } }) };
}
