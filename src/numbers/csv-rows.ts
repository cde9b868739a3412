import { nameOf, openCsv, type CsvFile, type CsvSink } from './csv-file.ts';
import { DatedColumns } from './dated-columns.ts';
import { plainCell } from './number-cell.ts';
import { columnsIn, formerColumnsIn, type Columns } from './table-columns.ts';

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
}

/** Takes what a file has, in order. */
export interface RowSink extends Omit<CsvSink, 'row'> {
  /** Whether only a header counts that 0.3 has read. */
  readonly needsFormerHeader: boolean;
  /** A column that looks meant, but is not read. */
  ignored(kind: 'column' | 'dates', line: number, name: string): void;
  row(row: Row): void;
}

type Header = CsvFile<Columns> & { readonly dated: DatedColumns };

/** Reads the rows of a number table, piece by piece. */
export async function readRows(bytes: Uint8Array, sink: RowSink): Promise<void> {
  const file = await openCsv<Columns>(bytes, {
    columnsIn: sink.needsFormerHeader ? formerColumnsIn : columnsIn,
    isBetter: (later, earlier) => later.isExact && !earlier.isExact,
    unique: ({ number, target }) => [number, target],
    needed: 'the columns number and target, or others such as prefix and carrier',
  });
  if (typeof file === 'string') {
    sink.problem(0, file);
    return;
  }
  const header = { ...file, dated: new DatedColumns(file.names, file.columns) };
  const dated = header.dated.named.map((at) => header.names[at] ?? '');
  for (const name of dated) sink.ignored('dates', header.line, name);
  for (const name of header.columns.ignored)
    if (!dated.includes(name)) sink.ignored('column', header.line, name);
  await file.read({
    ...sink,
    row: (cells, line) => {
      takeRow(cells, line, header, sink);
    },
  });
}

function takeRow(cells: readonly string[], line: number, header: Header, sink: RowSink): void {
  const { columns, dated, names } = header;
  const cellAt = (column: number): string => (column < 0 ? '' : plainCell(cells[column] ?? ''));
  const [number, last, target] = [cellAt(columns.number), cellAt(columns.last), cellAt(columns.target)];
  const isHeader = nameOf(number) === names[columns.number] && nameOf(target) === names[columns.target];
  if (isHeader || number + target === '') return;
  // The decimal comma of 4,93E+11 ends a cell that has no quotation marks.
  const next = cells[columns.number + 1] ?? '';
  const first = /^\d+E\+\d+$/.test(next) && /^\d$/.test(number) ? `${number},${next}` : number;
  const numbers = last === '' ? [first] : [first, last];
  for (const at of dated.shownBy(cells)) sink.ignored('dates', header.line, names[at] ?? '');
  const { hasPrefixes: isPrefix, isFormer: isOfFormerTable } = columns;
  sink.row({ line, numbers, isPrefix, isOfFormerTable, target, priority: cellAt(columns.priority) });
}
