import { readTable, type ReadTable } from '../../../src/numbers/read-table.ts';
import { tableWarnings } from '../../../src/numbers/table-warnings.ts';

export const HEADER = 'number,target\n';

/** Reads a table from one file named `n.csv`. */
export function tableOf(content: string | Uint8Array): Promise<ReadTable> {
  return readTable([{ name: 'n.csv', bytes: typeof content === 'string' ? Buffer.from(content) : content }]);
}

/** The rows of a table as `line pattern target`, and after them its problems. */
export async function linesOf(content: string | Uint8Array): Promise<string[]> {
  const { problems, table } = await tableOf(content);
  const rows = Array.from({ length: table.size }, (_, position) => table.rowAt(position));
  return [...rows.map(({ line, pattern, target }) => `${line} ${pattern} ${target}`), ...problems.lines];
}

/** The warnings that a table gets whatever its route. */
export async function warningsOf(content: string): Promise<string[]> {
  const routes = [{ numbers: { file: 'n', international: false } }];
  return tableWarnings('n', (await tableOf(content)).table, { routes }).lines;
}

/** A table as a German spreadsheet saves it: +49 30 1000000 and the following numbers. */
export function spreadsheet(rows: number, targetOf: (row: number) => string): string {
  const lines = Array.from(
    { length: rows },
    (_, row) =>
      `+49 30 ${String(1_000_000 + row).replace(/\d{3}$/, ' $&')};${targetOf(row)};"Müller; Söhne"\r\n`,
  );
  return `\u{feff}Rufnummern;;\r\n;;\r\nNumber;Target;Kunde\r\n${lines.join('')};;\r\n`;
}
