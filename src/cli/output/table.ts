import { printable } from '../../common/printable.ts';

const GAP = '  ';
/** The width of tables that are made to fit a terminal. */
export const TERMINAL_COLUMNS = 120;

/**
 * Rows under a header, each column as wide as its widest cell; '' if there are no rows. If lines would be longer than
 * `maxWidth`, the widest cells lose their ends.
 */
export function table(
  header: readonly string[],
  rows: readonly (readonly string[])[],
  maxWidth = Infinity,
): string {
  if (rows.length === 0) return '';
  const all = [header, ...rows.map((row) => row.map(printable))];
  const needed = header.map((_, column) =>
    all.reduce((most, row) => Math.max(most, row[column]?.length ?? 0), 0),
  );
  const widths = narrowed(needed, maxWidth - GAP.length * (header.length - 1));
  const fitted = (cell: string, width = 0): string => cut(cell, width).padEnd(width);
  const lines = all.map((row) => row.map((cell, column) => fitted(cell, widths[column])).join(GAP));
  return lines.map((each) => `${each.trimEnd()}\n`).join('');
}

/** The title of each column, and its cell for an item. */
export type Columns<Item> = Readonly<Record<string, (item: Item) => string | number | undefined>>;

/** A table with a row for each item. */
export function tableOf<Item>(items: readonly Item[], columns: Columns<Item>, maxWidth?: number): string {
  const rows = items.map((item) => Object.values(columns).map((cellOf) => String(cellOf(item) ?? '')));
  return table(Object.keys(columns), rows, maxWidth);
}

/** Like `tableOf`, without the columns that are empty. */
export function filledTable<Item>(items: readonly Item[], columns: Columns<Item>, maxWidth?: number): string {
  const filled = Object.entries(columns).filter(([, cellOf]) =>
    items.some((item) => (cellOf(item) ?? '') !== ''),
  );
  return tableOf(items, Object.fromEntries(filled), maxWidth);
}

/** A table with further lines under each of its rows. Empty ones are left out. */
export function withNotes(text: string, notes: readonly (readonly string[])[]): string {
  const under = (row: number): string[] =>
    (notes[row] ?? []).filter(Boolean).map((note) => `  ${printable(note)}\n`);
  return text
    .split(/(?<=\n)/)
    .flatMap((line, index) => [line, ...under(index - 1)])
    .join('');
}

/** Takes from the widest columns until all fit. */
function narrowed(needed: readonly number[], room: number): number[] {
  const widths = needed.map((width) => Math.min(width, room));
  for (let excess = widths.reduce((sum, width) => sum + width, 0) - room; excess > 0; excess--) {
    const widest = Math.max(...widths);
    widths[widths.indexOf(widest)] = widest - 1;
  }
  return widths;
}

/** Truncates a text to `length` characters, with an ellipsis. */
export function cut(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1)}…`;
}
