import { readFile } from '../repository.ts';
import { markdownTable } from './markdown.ts';

const TABLES = /(<!-- drops: made by npm run generate -->\n)[\s\S]*?(<!-- end of drops -->)/;
const MANUAL_PAGE = 'docs/reference/simulated-failures.md';
const LOST_MACHINE = 'a node is lost';

/** Quiet and busy calls are shown apart, so that all columns fit on a screen. */
const KINDS = ['quiet', 'busy'] as const;
type Kind = (typeof KINDS)[number];

interface Drops {
  readonly columns: readonly string[];
  /** Each row begins with its failure. */
  readonly rows: readonly (readonly string[])[];
}

/** Functions that return the pages with the drops that the simulation has recorded, by path. */
export const HARM_PAGES: Readonly<Record<string, () => string>> = {
  [MANUAL_PAGE]: () => withTables(MANUAL_PAGE, [lostMachineTable()]),
  'test/sim/README.md': () => withTables('test/sim/README.md', KINDS.map(fullTable)),
};

function withTables(page: string, tables: readonly string[]): string {
  return readFile(page).replace(
    TABLES,
    (_all, begin: string, end: string) => `${begin}\n${tables.join('\n')}\n${end}`,
  );
}

function fullTable(kind: Kind): string {
  const { columns, rows } = dropsOf(kind);
  return markdownTable([`${kind} calls dropped when`, ...columns], rows);
}

function lostMachineTable(): string {
  const rows = KINDS.map((kind) => {
    const row = dropsOf(kind).rows.find(([failure]) => failure === LOST_MACHINE);
    if (!row) throw new Error(`harm-rates.json has no row "${LOST_MACHINE}"`);
    return [`${kind} calls`, ...row.slice(1)];
  });
  return markdownTable([`dropped when ${LOST_MACHINE}`, ...dropsOf('quiet').columns], rows);
}

function dropsOf(kind: Kind): Drops {
  const { drops } = JSON.parse(readFile('test/sim/calls/all/harm-rates.json')) as { drops: string[] };
  const [header = [], ...rows] = drops
    .filter((row) => !row.startsWith('|---'))
    .map((row) => row.slice(2, -2).split(' | '));
  const cellsOf = (row: readonly string[]): string[] =>
    row.filter((_, at) => at === 0 || header[at]?.startsWith(`${kind}, `));
  const [, ...columns] = cellsOf(header).map((name) => name.replace(`${kind}, `, ''));
  return { columns, rows: rows.map(cellsOf) };
}
