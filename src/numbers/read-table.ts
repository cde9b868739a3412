// Builds a number table from CSV files. The files may be read several times: once more if a late row shows how dates or
// digits are written, and with the rules of an earlier release if that release accepted a table which today's rules
// would refuse or change.

import type { TablePart, RowOrder } from '../schema/routing/number-settings.ts';
import { readRows, type RowSink } from './csv-rows.ts';
import type { ReadColumn } from './file-columns.ts';
import { FileHabits } from './file-habits.ts';
import type { NumberTable } from './number-table.ts';
import { Pace } from './pace.ts';
import { termsOf, type TermRow } from './row-choice.ts';
import { RowReader, type Reading } from './row-reader.ts';
import type { RowTerms } from './row-terms.ts';
import { TableProblems, type Place } from './table-problems.ts';
import { Rows } from './table-rows.ts';
import { digestOf, type TableVersion } from './table-version.ts';

const MAX_ROWS_PER_NUMBER = 16;
/** With terms, each target may have rows for several periods. */
const MAX_ROWS_WITH_TERMS = 64;
/**
 * Estimates of the memory that rows take while they are read: for each byte of a file with the shortest rows, and in
 * total for the most and longest rows.
 */
const MEMORY_PER_FILE_BYTE = 9;
const MAX_ROWS_BYTES = 78 * 1024 * 1024;
/** This many rows are entered into the index at a time. */
const ROWS_PER_STEP = 256;

/** A file of a table: its content, or why it has none, in words that follow its name. */
export type TableFile = TablePart & ({ readonly bytes: Uint8Array } | { readonly problem: string });

/** The usable rows of some files, and the problems of the others. Whether the targets exist has not been checked. */
export interface ReadTable extends TableVersion {
  readonly problems: TableProblems;
  /** The columns of each file. */
  readonly columns: readonly (readonly ReadColumn[])[];
}

/** A file, and what its first reading has shown. */
type KnownFile = TableFile & { readonly habits: FileHabits };

/** One reading of some files. */
interface Attempt extends Omit<ReadTable, 'digest'> {
  readonly reader: RowReader;
  /** Whether release 0.3 would have read other columns in some file. */
  readonly hasOtherColumns: boolean;
}

/** The most memory that reading files of this size takes: their bytes, the rows as they grow, and the table. */
export function bytesToRead(fileBytes: number): number {
  return fileBytes + Math.min(MEMORY_PER_FILE_BYTE * fileBytes, MAX_ROWS_BYTES);
}

/** Makes one table of CSV files, in steps between which the event loop goes on. */
export async function readTable(given: readonly TableFile[], order?: RowOrder): Promise<ReadTable> {
  const files = given.map((file) => ({ ...file, habits: new FileHabits(order !== undefined) }));
  const attempt =
    (await withLineLists(files, order)) ?? (await readAs(files, { order, skipsLineLists: true }));
  if (order !== undefined || files.some(({ columns }) => columns)) return finished(attempt);
  for (const former of formerReadings(attempt)) {
    const other = await readAs(files, { former }, attempt.problems.firstPlace);
    if (other.problems.isEmpty) return finished(other);
  }
  return finished(attempt);
}

/**
 * Reads the files, with line breaks in a cell as separators of a list. Undefined if the table then has problems that
 * may come only from such lists, which release 0.5 skipped.
 */
async function withLineLists(
  files: readonly KnownFile[],
  order: RowOrder | undefined,
): Promise<Attempt | undefined> {
  const attempt = (await firstReading(files, order)) ?? (await readAs(files, { order }));
  return attempt.reader.hasLineLists && !attempt.problems.isEmpty ? undefined : attempt;
}

/**
 * Reads the files for the first time. Undefined if their habits call for a second reading, so that the memory of the
 * first is free for it.
 */
async function firstReading(
  files: readonly KnownFile[],
  order: RowOrder | undefined,
): Promise<Attempt | undefined> {
  const attempt = await readAs(files, { order });
  return FileHabits.settle(files.map(({ habits }) => habits)) ? undefined : attempt;
}

async function finished({ columns, problems, table }: Attempt): Promise<ReadTable> {
  return { table, digest: await digestOf(table.bytes), problems, columns };
}

/**
 * The readings with the rules of release 0.3 to try next. That release may have accepted a table that 0.4 refused, and
 * none of its numbers may be lost.
 */
function formerReadings({ hasOtherColumns, problems, reader }: Attempt): NonNullable<Reading['former']>[] {
  if (!problems.isEmpty) return reader.hasFormerRanges || hasOtherColumns ? ['only'] : [];
  return reader.hasFormerRanges && reader.hasFormerNumbers ? ['also', 'only'] : [];
}

/**
 * Reads the files once, by the rules of `reading`. `refused` is the row at which the current rules have failed, if this
 * is a fallback.
 */
async function readAs(files: readonly KnownFile[], reading: Reading, refused?: Place): Promise<Attempt> {
  const problems = new TableProblems();
  const reader = new RowReader(reading);
  const rows = new Rows(
    files.reduce((sum, file) => sum + ('bytes' in file ? file.bytes.length : 0), 0),
    reading.order,
  );
  const columns: (readonly ReadColumn[])[] = [];
  let formerFiles = 0;
  if (refused) rows.oddities.note('formerTable', refused, '');
  for (const file of files) {
    let isFormer = false;
    const settings = { ...file, order: reading.order, needsFormerHeader: reading.former === 'only' };
    const sink: RowSink = {
      problem: (line, message) => {
        problems.add({ file: file.name, line }, message);
      },
      row: (row) => {
        const why = rows.add(row, reader.read(row, file.habits), file.name);
        if (why !== undefined) sink.problem(row.line, why);
        isFormer = row.isOfFormerTable;
      },
      oddity: (kind, line, cell) => {
        rows.oddities.note(kind, { file: file.name, line }, cell);
      },
      hasEnough: () => problems.hasEnough,
    };
    if ('problem' in file) sink.problem(0, file.problem);
    columns.push('bytes' in file ? await readRows(file.bytes, settings, file.habits, sink) : []);
    rows.endFile(file);
    formerFiles += Number(isFormer);
    if (problems.hasEnough) break;
  }
  const table = rows.toTable();
  if (table.size === 0 && problems.isEmpty && !table.oddities.some(({ kind }) => kind === 'list'))
    problems.add({ file: files[0]?.name ?? 'the table', line: 0 }, 'has no numbers');
  await index(table, problems);
  return { table, problems, columns, reader, hasOtherColumns: formerFiles < files.length };
}

async function index(table: NumberTable, problems: TableProblems): Promise<void> {
  const pace = new Pace();
  for (let position = 0; position < table.size && !problems.hasEnough; position++) {
    if (position % ROWS_PER_STEP === 0) await pace.rest();
    const problem = table.enter(position, (others) => conflictOf(table.rowAt(position), others));
    if (problem !== undefined) problems.add(table.rowAt(position), problem);
  }
}

/** Why a row conflicts with the earlier rows for the same number; undefined if it does not. */
function conflictOf(row: TermRow, others: readonly TermRow[]): string | undefined {
  const most = row.terms ? MAX_ROWS_WITH_TERMS : MAX_ROWS_PER_NUMBER;
  if (others.length >= most) return `${row.pattern} has more than ${most} rows`;
  const first = others.find(({ priority, target, terms }) =>
    terms
      ? target === row.target && contradict(terms, termsOf(row))
      : target === row.target || [priority, row.priority].includes(undefined),
  );
  if (first === undefined) return undefined;
  const where = first.file === row.file ? `line ${first.line}` : `${first.file}:${first.line}`;
  const spelling = first.pattern === row.pattern ? '' : `, which has ${first.pattern}`;
  const advice =
    first.target === row.target ? '' : ': to try both, give each a whole number in a column priority';
  return `${row.pattern} is a duplicate of ${where}${spelling}${advice}`;
}

/**
 * Whether two rows of one target contradict each other by their weight or reject status. Different rates or states are
 * no conflict, since the less favourable one counts.
 */
function contradict(one: RowTerms, other: RowTerms): boolean {
  const areRivals =
    one.from === other.from && one.callers === other.callers && Math.min(one.until, other.until) > 0;
  return areRivals && (one.weight !== other.weight || one.reject !== other.reject);
}
