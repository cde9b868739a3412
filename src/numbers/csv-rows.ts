import type { RowOrder } from '../schema/routing/number-settings.ts';
import { nameOf, openCsv, type CsvFile, type CsvSink, type CsvFormat } from './csv-file.ts';
import { DatedColumns } from './dated-columns.ts';
import { plainCell } from './number-cell.ts';
import type { RowTerms } from './row-terms.ts';
import { columnsIn, formerColumnsIn, type Columns } from './table-columns.ts';
import { TermColumns } from './term-columns.ts';

/** The plain cells of a row, of which the number or the target has text. */
export interface Row {
  readonly line: number;
  /** One cell, or the two ends of a range. */
  readonly numbers: readonly string[];
  readonly isPrefix: boolean;
  /** Whether 0.3 has read the same columns. */
  readonly isOfFormerTable: boolean;
  readonly target: string;
  readonly priority: string;
  /** Set if the table obeys them. */
  readonly terms?: RowTerms | undefined;
}

/** Takes what a file has, in order. */
export interface RowSink extends Omit<CsvSink, 'row'> {
  /** Whether only a header counts that 0.3 has read. */
  readonly needsFormerHeader: boolean;
  readonly order: RowOrder | undefined;
  /** That of all rows, if the file is the deck of one. */
  readonly target: string | undefined;
  /** A column that looks meant, but is not read. */
  ignored(kind: 'column' | 'dates', line: number, name: string): void;
  row(row: Row): void;
}

type Header = CsvFile<Columns> & { readonly dated: DatedColumns; readonly terms: TermColumns | undefined };

function formatFor({ needsFormerHeader, order, target }: RowSink): CsvFormat<Columns> {
  if (target === undefined)
    return {
      columnsIn: needsFormerHeader ? formerColumnsIn : (names) => columnsIn(names),
      isBetter: (later, earlier) => later.isExact && !earlier.isExact,
      unique: (columns) => [columns.number, columns.target],
      needed: 'the columns number and target, or others such as prefix and carrier',
    };
  return {
    // A title may have one such word.
    columnsIn: (names) =>
      order === 'Rate' && !new TermColumns(names, [], order).hasRates ? undefined : columnsIn(names, true),
    unique: ({ number }) => [number],
    needed: order === 'Rate' ? 'the columns prefix and rate' : 'the column prefix',
  };
}

/** A table of 0.4 keeps its meaning: only `order`, or a column `reject`, makes its further columns count. */
function headerOf(file: CsvFile<Columns>, { needsFormerHeader, order }: RowSink): Header {
  const { columns, names } = file;
  const taken = [columns.number, columns.last, columns.target, columns.priority];
  const hasTerms = order !== undefined || (names.includes('reject') && !needsFormerHeader);
  const terms = hasTerms ? new TermColumns(names, taken, order ?? 'Longest') : undefined;
  return { ...file, terms, dated: new DatedColumns(names, columns, terms?.positions) };
}

/** Reads the rows of a number table, piece by piece. */
export async function readRows(bytes: Uint8Array, sink: RowSink): Promise<void> {
  const file = await openCsv(bytes, formatFor(sink));
  const header = typeof file === 'string' ? file : headerOf(file, sink);
  if (typeof header === 'string' || header.terms?.problem !== undefined) {
    sink.problem(0, typeof header === 'string' ? header : (header.terms?.problem ?? ''));
    return;
  }
  const namesAt = (positions: readonly number[] = []): string[] =>
    positions.map((at) => header.names[at] ?? '');
  const dated = namesAt(header.dated.named);
  const known = [...dated, ...namesAt(header.terms?.positions)];
  for (const name of dated) sink.ignored('dates', header.line, name);
  for (const name of header.columns.ignored)
    if (!known.includes(name)) sink.ignored('column', header.line, name);
  await header.read({
    ...sink,
    row: (cells, line) => {
      takeRow(cells, line, header, sink);
    },
  });
}

/** Carriers write their conditions below a deck, one sentence in a row. */
function isNote(cells: readonly string[], number: string): boolean {
  return /\p{L}{3}/u.test(number) && cells.filter((cell) => cell.trim() !== '').length === 1;
}

function repeatsHeader({ columns, names }: Header, number: string, target: string): boolean {
  return nameOf(number) === names[columns.number] && nameOf(target) === (names[columns.target] ?? '');
}

/** The decimal comma of 4,93E+11 ends a cell that has no quotation marks. */
function withExponent(number: string, next = ''): string {
  return /^\d+E\+\d+$/.test(next) && /^\d$/.test(number) ? `${number},${next}` : number;
}

function takeRow(cells: readonly string[], line: number, header: Header, sink: RowSink): void {
  const { columns, dated, names } = header;
  const cellAt = (column: number): string => (column < 0 ? '' : plainCell(cells[column] ?? ''));
  const [number, last, target] = [cellAt(columns.number), cellAt(columns.last), cellAt(columns.target)];
  if (number + target === '' || repeatsHeader(header, number, target)) return;
  if (sink.target !== undefined && isNote(cells, number)) return;
  const first = withExponent(number, cells[columns.number + 1]);
  const numbers = last === '' ? [first] : [first, last];
  for (const at of dated.shownBy(cells)) sink.ignored('dates', header.line, names[at] ?? '');
  const { hasPrefixes: isPrefix, isFormer: isOfFormerTable } = columns;
  const terms = header.terms?.read(cells);
  const row = {
    line,
    numbers,
    isPrefix,
    isOfFormerTable: isOfFormerTable && !terms,
    priority: cellAt(columns.priority),
  };
  if (typeof terms === 'string') sink.problem(line, terms);
  else sink.row({ ...row, target: sink.target ?? target, terms });
}
