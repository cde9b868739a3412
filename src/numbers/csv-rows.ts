import { isUtf8 } from 'node:buffer';
import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { CsvError, parse, type Info, type Options } from 'csv-parse';
import { parse as parseAtOnce } from 'csv-parse/sync';
import { DatedColumns } from './dated-columns.ts';
import { plainCell } from './number-cell.ts';
import { Pace } from './pace.ts';
import { columnsIn, formerColumnsIn, type Columns } from './table-columns.ts';

/** The parser gets this much at a time, so that it returns within milliseconds even if each byte is a row. */
const PIECE_BYTES = 512;
/** The header must be within this many bytes and rows. */
const HEAD = { bytes: 32 * 1024, rows: 100 } as const;
const MAX_ROW_BYTES = 64 * 1024;
/** With the blank ones, of which a spreadsheet may save a million. */
const MAX_LINES = 2_000_000;
const DELIMITERS = [',', ';', '\t', '|'];
const LINE_BREAK = /\r\n?|\n/g;

const CSV: Options = {
  ltrim: true,
  max_record_size: MAX_ROW_BYTES,
  record_delimiter: ['\r\n', '\n', '\r'],
  relax_column_count: true,
  relax_quotes: true,
};

const OPEN_QUOTE = 'a quotation mark is not closed: the file is incomplete, or the mark is a mistake';
const LONG_ROW = `the row is longer than 64 KiB, or ${OPEN_QUOTE}`;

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
export interface RowSink {
  /** Whether only a header counts that 0.3 has read. */
  readonly needsFormerHeader: boolean;
  /** A column that looks meant, but is not read. */
  ignored(kind: 'column' | 'dates', line: number, name: string): void;
  row(row: Row): void;
  /** Line 0 stands for the whole file. */
  problem(line: number, message: string): void;
  /** Whether the rest of the file is of no interest. */
  hasEnough(): boolean;
}

interface Header {
  readonly delimiter: string;
  readonly names: readonly string[];
  readonly columns: Columns;
  readonly dated: DatedColumns;
  readonly line: number;
  /** Where it begins in the text, in bytes of UTF-8. */
  readonly offset: number;
}

/** Reads the rows of a CSV file, piece by piece. */
export async function readRows(bytes: Uint8Array, sink: RowSink): Promise<void> {
  const decoder = new TextDecoder(encodingOf(bytes));
  const head = Buffer.from(decoder.decode(bytes.subarray(0, HEAD.bytes), { stream: true }));
  const header = whyNoText(head) ?? (await findHeader(head, sink.needsFormerHeader));
  if (typeof header === 'string') {
    sink.problem(0, header);
    return;
  }
  const dated = header.dated.named.map((at) => header.names[at] ?? '');
  for (const name of dated) sink.ignored('dates', header.line, name);
  for (const name of header.columns.ignored)
    if (!dated.includes(name)) sink.ignored('column', header.line, name);
  async function* pieces(offset: number): AsyncGenerator<Uint8Array | string> {
    yield* piecesOf(head.subarray(offset));
    for await (const piece of piecesOf(bytes.subarray(HEAD.bytes)))
      yield decoder.decode(piece, { stream: true });
    yield decoder.decode();
  }
  await parseRows(pieces(header.offset), header, sink);
}

async function parseRows(
  text: AsyncIterable<Uint8Array | string>,
  header: Header,
  sink: RowSink,
): Promise<void> {
  /** The line of the next row, but for the empty lines that the parser has skipped. */
  let next = header.line;
  const take = (cells: string[], info: Info): undefined => {
    const line = next + info.empty_lines;
    const lines = linesOf(cells);
    // The parser leaves the first mark in a cell whose second one is out of place. The rows between them would be lost.
    if (lines > 1 && cells.some((cell) => /^"[^"]*[\r\n]/.test(cell))) sink.problem(line, OPEN_QUOTE);
    else takeRow(cells, line, header, sink);
    next += lines;
  };
  const parser = parse({ ...CSV, delimiter: header.delimiter, on_record: take, skip_empty_lines: true });
  const currentLine = (): number => next + parser.info.empty_lines;
  try {
    await pipeline(bounded(text, currentLine, sink), parser.resume());
  } catch (error) {
    if (error instanceof RangeError) sink.problem(currentLine(), error.message);
    else if (!(error instanceof CsvError)) throw error;
    else sink.problem(currentLine(), error.code === 'CSV_QUOTE_NOT_CLOSED' ? OPEN_QUOTE : LONG_ROW);
  }
}

/** Passes pieces on to the parser, whose own limit counts only the text in cells. Throws RangeError. */
async function* bounded(
  text: AsyncIterable<Uint8Array | string>,
  currentLine: () => number,
  sink: RowSink,
): AsyncGenerator<Uint8Array | string> {
  let rowBytes = 0;
  for await (const piece of text) {
    const line = currentLine();
    yield piece;
    rowBytes = currentLine() === line ? rowBytes + Buffer.byteLength(piece) : 0;
    if (rowBytes > MAX_ROW_BYTES) throw new RangeError(LONG_ROW);
    if (currentLine() > MAX_LINES + 1) throw new RangeError(`the file has more than ${MAX_LINES} lines`);
    if (sink.hasEnough()) return;
  }
}

function takeRow(cells: readonly string[], line: number, header: Header, sink: RowSink): void {
  const { columns, dated, names } = header;
  const cellAt = (column: number): string => (column < 0 ? '' : plainCell(cells[column] ?? ''));
  const [number, last, target] = [cellAt(columns.number), cellAt(columns.last), cellAt(columns.target)];
  const isHeader = nameOf(number) === names[columns.number] && nameOf(target) === names[columns.target];
  if (isHeader || number + target === '' || cells[0]?.startsWith('# ') === true) return;
  // The decimal comma of 4,93E+11 ends a cell that has no quotation marks.
  const next = cells[columns.number + 1] ?? '';
  const first = /^\d+E\+\d+$/.test(next) && /^\d$/.test(number) ? `${number},${next}` : number;
  const numbers = last === '' ? [first] : [first, last];
  for (const at of dated.shownBy(cells)) sink.ignored('dates', header.line, names[at] ?? '');
  const { hasPrefixes: isPrefix, isFormer: isOfFormerTable } = columns;
  sink.row({ line, numbers, isPrefix, isOfFormerTable, target, priority: cellAt(columns.priority) });
}

/** Returns the problem if there is none. Rows before it, such as a title or `sep=;`, are skipped. */
async function findHeader(head: Buffer, isFormer: boolean): Promise<Header | string> {
  for (const delimiter of DELIMITERS) {
    await setImmediate();
    const header = headerWith(delimiter, head, isFormer ? formerColumnsIn : columnsIn);
    if (header === undefined) continue;
    const { columns, names } = header;
    const twice = [names[columns.number], names[columns.target]].find(
      (name = '') => names.indexOf(name) !== names.lastIndexOf(name),
    );
    return twice === undefined ? header : `has two columns named ${twice}`;
  }
  return `has no header: one of the first ${HEAD.rows} rows must name the columns number and target, or others such as prefix and carrier`;
}

function headerWith(delimiter: string, head: Buffer, columnsOf: typeof columnsIn): Header | undefined {
  let header: Header | undefined;
  let next = { line: 1, offset: 0 };
  parseAtOnce(head, {
    ...CSV,
    delimiter,
    skip_records_with_error: true,
    to: HEAD.rows,
    on_record: (cells, { bytes }): undefined => {
      const names = cells.map((cell) => nameOf(plainCell(cell)));
      const columns = columnsOf(names);
      // A title may have such words as "code" and "carrier".
      if (columns && (!header || (columns.isExact && !header.columns.isExact)))
        header = { ...next, delimiter, names, columns, dated: new DatedColumns(names, columns) };
      next = { line: next.line + linesOf(cells), offset: bytes };
    },
  });
  return header;
}

function nameOf(cell: string): string {
  return cell.toLowerCase();
}

/** A cell in quotation marks may have line breaks. */
function linesOf(cells: readonly string[]): number {
  return cells.reduce((sum, cell) => sum + (cell.match(LINE_BREAK)?.length ?? 0), 1);
}

async function* piecesOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  const pace = new Pace();
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    await pace.rest();
    yield bytes.subarray(at, at + PIECE_BYTES);
  }
}

/** UTF-16 without a byte order mark is recognised by its first character, which is ASCII. */
function encodingOf(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || first === 0) return 'utf-16be';
  return (first === 0xef && second === 0xbb) || isUtf8(bytes) ? 'utf-8' : 'windows-1252';
}

function whyNoText(head: Buffer): string | undefined {
  if (head.toString().trim() === '') return 'is empty';
  // The files of Excel, LibreOffice and Numbers are ZIP archives, and older ones have zeros at their beginning.
  const isBinary = head.includes(0) || head.indexOf('PK\u{3}\u{4}') === 0;
  return isBinary ? 'is not text, but perhaps a workbook (xlsx, xls, ods): save the sheet as CSV' : undefined;
}
