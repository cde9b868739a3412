import { dirname } from 'node:path';
import type { NumberTable } from '../../numbers/number-table.ts';
import { readTable, type ReadTable, type TableFile } from '../../numbers/read-table.ts';
import { atRoutes, checkTable, tablesIn } from '../../numbers/table-check.ts';
import type { TableRouting } from '../../numbers/table-routing.ts';
import { filesOf } from '../../numbers/table-files.ts';
import { surveyOf } from '../../numbers/table-survey.ts';
import { tableWarnings } from '../../numbers/table-warnings.ts';
import { withTables } from '../../proxy/routing/numbers/numbered-routing.ts';
import { orderOf, type NumbersConfig } from '../../schema/routing/number-settings.ts';
import type { Problem } from '../../schema/base/problem.ts';
import type { RouteConfig } from '../../schema/config/proxy-config.ts';
import { meaningsIn, readingText } from './table-reading.ts';

/** A config or a spec. */
type Routing = TableRouting & { readonly routes: readonly RouteConfig[] };

/** The number tables of a config or a spec, as a pod would read them. */
export interface OfflineTables {
  /** The routes, with the tables that have no problems. */
  readonly routes: readonly RouteConfig[];
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
  /** Lines that say how each file was read. */
  readonly readings: string;
}

/** Reads and checks the files that the routes of a config file name. */
export function tablesOfConfig(config: Routing, configPath: string): Promise<OfflineTables> {
  return readTables(config, '', (numbers) => filesOf(numbers, dirname(configPath)));
}

/** Reads and checks the tables of a routing. `root` is the path of the routing in its document. A table without files is skipped. */
export async function readTables(
  routing: Routing,
  root: string,
  read: (numbers: NumbersConfig) => Promise<TableFile[]> | TableFile[],
): Promise<OfflineTables> {
  const tables = new Map<string, NumberTable>();
  const problems: Problem[] = [];
  const warnings: string[] = [];
  let readings = '';
  const contents = new Map<string, ReadTable>();
  for (const [source, numbers] of tablesIn(routing)) {
    const files = await read(numbers);
    if (files.length > 0) contents.set(source, await readTable(files, orderOf(numbers)));
  }
  for (const [source, content] of contents) {
    const { isEmpty, lines } = checkTable(source, content, routing, (other) => contents.get(other)?.table);
    if (isEmpty) tables.set(source, content.table);
    const survey = isEmpty ? await surveyOf(content.table, Date.now()) : undefined;
    const meaningOf = meaningsIn(source, content.table, routing);
    readings +=
      survey?.files.map((file, at) => readingText(file, content.columns[at] ?? [], meaningOf)).join('') ?? '';
    warnings.push(
      ...(survey?.idleDecks ?? []),
      ...tableWarnings(source, content.table, routing, survey).lines,
    );
    problems.push(...atRoutes(source, lines, routing, root));
  }
  return { routes: withTables(routing.routes, (source) => tables.get(source)), problems, warnings, readings };
}
