// Reads CSV files as people and spreadsheets write them: it detects the delimiter and the header, and
// parses the rows in small steps, so that a large file does not block the event loop.

import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { CsvError, parse, type Info, type Options } from 'csv-parse';
import { parse as parseAtOnce } from 'csv-parse/sync';
import { isUndecoded, NOT_UTF8 } from '../common/undecoded.ts';
import { decoderFor } from '../runtime/text-file.ts';
import { plainCell } from './number-cell.ts';
import { Pace } from './pace.ts';

/** The parser gets this many bytes at a time, so that it returns within milliseconds even if each byte is a row. */
const PIECE_BYTES = 512;
/** The header must be within this many bytes and rows. */
const HEAD = { bytes: 32 * 1024, rows: 100 } as const;
const MAX_ROW_BYTES = 64 * 1024;
/** The most lines of a file, including blank ones, of which a spreadsheet may save a million. */
const MAX_LINES = 2_000_000;
const DELIMITERS = [',', ';', '\t', '|'];
const TOTAL =
  /^(?:(?:grand |sub ?-?)?totals?|totale|sum|count|average|(?:gesamt|zwischen)?summe|gesamt|(?:gesamt)?ergebnis)\s?:?$/i;
const AMOUNT_OR_EMPTY = /^(?:\D{0,4}\d[\d.,' ]*\D{0,9})?$/;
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

/** How the header of one kind of table is recognised. */
export interface CsvFormat<Columns> {
  /** The columns that these names stand for; undefined unless they are a header. */
  columnsIn(names: readonly string[]): Columns | undefined;
  /** Whether a later row is a better header than an earlier one, which may be a title with the same words. */
  isBetter?(later: Columns, earlier: Columns): boolean;
  /** The positions of the columns whose names must be unique. */
  unique(columns: Columns): readonly number[];
  /**
   * For a file that may have no header: whether these cells are a valid row. The delimiter that gives the most valid
   * rows is chosen.
   */
  isRow?(cells: readonly string[]): boolean;
  /** What a header has to name, for the message about a file without one. */
  readonly needed: string;
}

export interface CsvHeader<Columns> {
  readonly delimiter: string;
  readonly names: readonly string[];
  readonly columns: Columns;
  readonly line: number;
  /** Where the header begins in the text, in bytes of UTF-8. */
  readonly offset: number;
}

/** Takes the rows of a file in order, from its header on. */
export interface CsvSink {
  row(cells: readonly string[], line: number): void;
  /** Reports a problem at a line. Line 0 stands for the whole file. */
  problem(line: number, message: string): void;
  /** Whether the rest of the file is of no interest. */
  hasEnough(): boolean;
}

/** A file whose header has been found. */
export interface CsvFile<Columns> extends CsvHeader<Columns> {
  /** The lines above the header. */
  readonly title: string;
  /** Passes the rows to `sink`, piece by piece. It can be called only once. */
  read(sink: CsvSink): Promise<void>;
}

/**
 * Finds the delimiter and header of a file. If that fails, it returns the problem as words that follow the
 * file's name.
 */
export async function openCsv<Columns>(
  bytes: Uint8Array,
  format: CsvFormat<Columns>,
): Promise<CsvFile<Columns> | string> {
  const decoder = decoderFor(bytes);
  const head = Buffer.from(decoder.decode(bytes.subarray(0, HEAD.bytes), { stream: true }));
  const header = whyNoText(head) ?? (await findHeader(head, format));
  if (typeof header === 'string') return header;
  async function* pieces(offset: number): AsyncGenerator<Uint8Array | string> {
    yield* piecesOf(head.subarray(offset));
    for await (const piece of piecesOf(bytes.subarray(HEAD.bytes)))
      yield decoder.decode(piece, { stream: true });
    yield decoder.decode();
  }
  const title = head.toString('utf8', 0, header.offset);
  return { ...header, title, read: (sink) => parseRows(pieces(header.offset), header, sink) };
}

async function parseRows(
  text: AsyncIterable<Uint8Array | string>,
  header: CsvHeader<unknown>,
  sink: CsvSink,
): Promise<void> {
  /** The line of the next row, not counting the empty lines that the parser has skipped. */
  let next = header.line;
  const take = (cells: string[], info: Info): undefined => {
    const line = next + info.empty_lines;
    const lines = linesOf(cells);
    // If a closing quotation mark is misplaced, the parser leaves the opening one in the cell. The rows between the two
    // marks would be lost silently, so this is reported.
    if (lines > 1 && cells.some((cell) => /^"[^"]*[\r\n]/.test(cell))) sink.problem(line, OPEN_QUOTE);
    else if (cells[0]?.startsWith('# ') !== true) sink.row(cells, line);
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

/**
 * Passes pieces on to the parser, and limits the length of a row and the number of lines. The parser's own limit counts
 * only the text in cells. Throws RangeError.
 */
async function* bounded(
  text: AsyncIterable<Uint8Array | string>,
  currentLine: () => number,
  sink: CsvSink,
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

/** Finds the header, or returns the problem if there is none. Rows before it, such as a title or `sep=;`, are skipped. */
async function findHeader<Columns>(
  head: Buffer,
  format: CsvFormat<Columns>,
): Promise<CsvHeader<Columns> | string> {
  let header: CsvHeader<Columns> | undefined;
  for (const delimiter of await delimitersFor(head, format)) {
    await setImmediate();
    const found = headerWith(delimiter, head, format);
    if (found && (!header || format.isBetter?.(found.columns, header.columns) === true)) header = found;
  }
  if (header) {
    const { columns, names } = header;
    const twice = format
      .unique(columns)
      .map((at) => names[at])
      .find((name) => name !== undefined && names.indexOf(name) !== names.lastIndexOf(name));
    return twice === undefined ? header : `has two columns named ${twice}`;
  }
  const damaged = head.toString().split(LINE_BREAK, HEAD.rows).findIndex(isUndecoded) + 1;
  const hint = damaged === 0 ? '' : `; line ${damaged} ${NOT_UTF8}`;
  return `has no header: one of the first ${HEAD.rows} rows must name ${format.needed}${hint}`;
}

/** The delimiters to try. In a file without a header, the comma loses a tie, since it may be a decimal comma. */
async function delimitersFor(head: Buffer, format: CsvFormat<unknown>): Promise<readonly string[]> {
  if (format.isRow === undefined) return DELIMITERS;
  let best = { delimiters: DELIMITERS, rows: 1 };
  for (const delimiter of DELIMITERS) {
    await setImmediate();
    const records = parseAtOnce(head, { ...CSV, delimiter, skip_records_with_error: true, to: HEAD.rows });
    const rows = records.filter((cells) => format.isRow?.(cells.map(plainCell))).length;
    if (rows >= best.rows) best = { delimiters: [delimiter], rows };
  }
  return best.delimiters;
}

function headerWith<Columns>(
  delimiter: string,
  head: Buffer,
  format: CsvFormat<Columns>,
): CsvHeader<Columns> | undefined {
  let header: CsvHeader<Columns> | undefined;
  let next = { line: 1, offset: 0 };
  parseAtOnce(head, {
    ...CSV,
    delimiter,
    skip_records_with_error: true,
    to: HEAD.rows,
    on_record: (cells, { bytes }): undefined => {
      const names = cells.map(nameOf);
      const columns = format.columnsIn(names);
      if (columns && (!header || format.isBetter?.(columns, header.columns) === true))
        header = { ...next, delimiter, names, columns };
      next = { line: next.line + linesOf(cells), offset: bytes };
    },
  });
  return header;
}

/** The position of the first of the `wanted` names that a header has; -1 if it has none. */
export function findColumn(names: readonly string[], wanted: readonly string[]): number {
  return names.indexOf(wanted.find((name) => names.includes(name)) ?? '-');
}

/**
 * Whether a row of plain cells adds up others, as a spreadsheet does below a table: it has a word such as "Total", and otherwise only
 * amounts. That word is in its first cell, or in a column that is not `used`.
 */
export function isTotalRow(cells: readonly string[], used: readonly number[]): boolean {
  const label = cells.findIndex((cell) => TOTAL.test(cell));
  if (label < 0 || (used.includes(label) && cells.slice(0, label).join('') !== '')) return false;
  return cells.every((cell, at) => at === label || AMOUNT_OR_EMPTY.test(cell));
}

/** A cell as the name of a column. */
export function nameOf(cell: string): string {
  return plainCell(cell).toLowerCase();
}

/** The number of lines that a row takes. A cell in quotation marks may have line breaks. */
function linesOf(cells: readonly string[]): number {
  return cells.reduce(
    (sum, cell) => (/[\r\n]/.test(cell) ? sum + cell.split(LINE_BREAK).length - 1 : sum),
    1,
  );
}

async function* piecesOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  const pace = new Pace();
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    await pace.rest();
    yield bytes.subarray(at, at + PIECE_BYTES);
  }
}

function whyNoText(head: Buffer): string | undefined {
  if (head.toString().trim() === '') return 'is empty';
  // The files of Excel, LibreOffice and Numbers are ZIP archives, and older ones have zeros at their beginning.
  const isBinary = head.includes(0) || head.indexOf('PK\u{3}\u{4}') === 0;
  return isBinary
    ? 'is not text, but perhaps a workbook (xlsx, xls, ods): save the sheet as CSV in UTF-8'
    : undefined;
}

/** Why a row is refused if one of the cells at these positions did not decode. */
export function undecodedIn(cells: readonly string[], used: readonly number[]): string | undefined {
  const at = used.find((position) => isUndecoded(cells[position] ?? ''));
  return at === undefined ? undefined : `column ${at + 1} ${NOT_UTF8}`;
}

/**
 * The name of a column without spaces, underscores, dots and hyphens. It also lacks what did not decode, so that a known column with
 * such a name is refused instead of being ignored.
 */
export function plainName(cell: string): string {
  return cell.replace(/[\s_.\u{fffd}-]/gu, '');
}
