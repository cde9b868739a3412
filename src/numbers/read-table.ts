import type { TablePart, RowOrder } from '../schema/routing/number-settings.ts';
import { readRows, type RowSink } from './csv-rows.ts';
import type { NumberTable } from './number-table.ts';
import { Pace } from './pace.ts';
import type { TermRow } from './row-choice.ts';
import { RowReader, type Reading } from './row-reader.ts';
import { TableProblems, type Place } from './table-problems.ts';
import { Rows } from './table-rows.ts';
import { digestOf, type TableVersion } from './table-version.ts';
import { isDeepStrictEqual } from 'node:util';

const MAX_ROWS_PER_NUMBER = 16;
/** With terms, each target may have rows for several periods. */
const MAX_ROWS_WITH_TERMS = 64;
/** What the shortest rows take while they are read, and what the most and longest ones take. */
const MEMORY_PER_FILE_BYTE = 9;
const MAX_ROWS_BYTES = 78 * 1024 * 1024;
/** This many rows are entered into the index at a time. */
const ROWS_PER_STEP = 256;

/** A file of a table: its content, or why it has none, in words that follow its name. */
export type TableFile = TablePart & ({ readonly bytes: Uint8Array } | { readonly problem: string });

/** The usable rows of some files, and the problems of the others. Whether the targets exist has not been checked. */
export interface ReadTable extends TableVersion {
  readonly problems: TableProblems;
}

/** One reading of some files. */
interface Attempt extends Omit<ReadTable, 'digest'> {
  readonly reader: RowReader;
  /** Whether 0.3 would have looked for another header in some file. */
  readonly hasOtherColumns: boolean;
}

/** The most memory that reading files of this size takes: their bytes, the rows as they grow, and the table. */
export function bytesToRead(fileBytes: number): number {
  return fileBytes + Math.min(MEMORY_PER_FILE_BYTE * fileBytes, MAX_ROWS_BYTES);
}

/** Makes one table of CSV files, in steps between which the event loop goes on. */
export async function readTable(files: readonly TableFile[], order?: RowOrder): Promise<ReadTable> {
  let attempt = await readAs(files, { order });
  if (attempt.reader.suggestsGroupedDigits) attempt = await readAs(files, { order, hasGroupedDigits: true });
  if (order !== undefined) return finished(attempt);
  for (const former of formerReadings(attempt)) {
    const other = await readAs(files, { former }, attempt.problems.firstPlace);
    if (other.problems.isEmpty) return finished(other);
  }
  return finished(attempt);
}

async function finished({ problems, table }: Attempt): Promise<ReadTable> {
  return { table, digest: await digestOf(table.bytes), problems };
}

/** The readings to try for a table that 0.4 has refused, and 0.3 may have accepted: none of its numbers may be lost. */
function formerReadings({ hasOtherColumns, problems, reader }: Attempt): NonNullable<Reading['former']>[] {
  if (!problems.isEmpty) return reader.hasFormerRanges || hasOtherColumns ? ['only'] : [];
  return reader.hasFormerRanges && reader.hasFormerNumbers ? ['also', 'only'] : [];
}

/** `refused` is the row at which today's reading has failed. */
async function readAs(files: readonly TableFile[], reading: Reading, refused?: Place): Promise<Attempt> {
  const problems = new TableProblems();
  const reader = new RowReader(reading);
  const rows = new Rows(
    files.reduce((sum, file) => sum + ('bytes' in file ? file.bytes.length : 0), 0),
    reading.order,
  );
  let formerFiles = 0;
  if (refused) rows.oddities.note('formerTable', refused, '');
  for (const file of files) {
    let isFormer = false;
    const sink: RowSink = {
      needsFormerHeader: reading.former === 'only',
      order: reading.order,
      target: file.target,
      problem: (line, message) => {
        problems.add({ file: file.name, line }, message);
      },
      row: (row) => {
        const why = rows.add(row, reader, file.name);
        if (why !== undefined) sink.problem(row.line, why);
        isFormer = row.isOfFormerTable;
      },
      ignored: (kind, line, name) => {
        rows.oddities.note(kind, { file: file.name, line }, name);
      },
      hasEnough: () => problems.hasEnough,
    };
    if ('problem' in file) sink.problem(0, file.problem);
    else await readRows(file.bytes, sink);
    rows.endFile(file.name);
    formerFiles += Number(isFormer);
    if (problems.hasEnough) break;
  }
  const table = rows.toTable();
  if (table.size === 0 && problems.isEmpty && !table.oddities.some(({ kind }) => kind === 'list'))
    problems.add({ file: files[0]?.name ?? 'the table', line: 0 }, 'has no numbers');
  await index(table, problems);
  return { table, problems, reader, hasOtherColumns: formerFiles < files.length };
}

async function index(table: NumberTable, problems: TableProblems): Promise<void> {
  const pace = new Pace();
  for (let position = 0; position < table.size && !problems.hasEnough; position++) {
    if (position % ROWS_PER_STEP === 0) await pace.rest();
    const problem = table.enter(position, (others) => conflictOf(table.rowAt(position), others));
    if (problem !== undefined) problems.add(table.rowAt(position), problem);
  }
}

/** Why a row cannot stand beside the earlier ones for its number. */
function conflictOf(row: TermRow, others: readonly TermRow[]): string | undefined {
  const most = row.terms ? MAX_ROWS_WITH_TERMS : MAX_ROWS_PER_NUMBER;
  if (others.length >= most) return `${row.pattern} has more than ${most} rows`;
  const first = others.find(({ priority, target, terms }) =>
    terms
      ? target === row.target && terms.from === row.terms?.from && !isDeepStrictEqual(terms, row.terms)
      : target === row.target || [priority, row.priority].includes(undefined),
  );
  if (first === undefined) return undefined;
  const where = first.file === row.file ? `line ${first.line}` : `${first.file}:${first.line}`;
  const spelling = first.pattern === row.pattern ? '' : `, which has ${first.pattern}`;
  const advice =
    first.target === row.target ? '' : ': to try both, give each a whole number in a column priority';
  return `${row.pattern} is a duplicate of ${where}${spelling}${advice}`;
}
