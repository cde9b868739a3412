import { readRows, type Row } from './csv-rows.ts';
import { readPatterns } from './number-cell.ts';
import { prefixLength } from './number-keys.ts';
import { NO_PRIORITY, NumberTable, type Oddity, type TableTarget } from './number-table.ts';
import type { NumberRow } from '../schema/routing/number-settings.ts';
import { Pace } from './pace.ts';
import { quoted, TableProblems } from './table-problems.ts';
import { digestOf, type TableVersion } from './table-version.ts';
import { oddityOf } from './table-warnings.ts';

const MAX_NUMBERS = 500_000;
const MAX_TARGETS = 4096;
const MAX_ROWS_PER_NUMBER = 16;
const MAX_IGNORED_COLUMNS = 8;
/** A spreadsheet may add decimal places. */
const PRIORITY = /^\d{1,9}(?:[.,]00?)?$/;
/** The blocks of ranges may be so many more than the bytes of their files would allow as rows. */
const SPARE_BLOCKS = 50_000;
const MIN_ROW_BYTES = 4;
/** Longer than the name of any target. */
const MAX_NAME_LENGTH = 64;
/** What the shortest rows take while they are read, and what the most and longest ones take. */
const MEMORY_PER_FILE_BYTE = 9;
const MAX_ROWS_BYTES = 78 * 1024 * 1024;
/** This many rows are entered into the index at a time. */
const ROWS_PER_STEP = 256;

/** A file of a table: its content, or why it has none, in words that follow its name. */
export type TableFile = { readonly name: string } & (
  { readonly bytes: Uint8Array } | { readonly problem: string }
);

/** The usable rows of some files, and the problems of the others. Whether the targets exist has not been checked. */
export interface ReadTable extends TableVersion {
  readonly problems: TableProblems;
}

/** The most memory that reading files of this size takes: their bytes, the rows as they grow, and the table. */
export function bytesToRead(fileBytes: number): number {
  return fileBytes + Math.min(MEMORY_PER_FILE_BYTE * fileBytes, MAX_ROWS_BYTES);
}

/** Makes one table of CSV files, in steps between which the event loop goes on. */
export async function readTable(files: readonly TableFile[]): Promise<ReadTable> {
  const problems = new TableProblems();
  const rows = new Rows(files.reduce((sum, file) => sum + ('bytes' in file ? file.bytes.length : 0), 0));
  for (const file of files) {
    const problem = (line: number, message: string): void => {
      problems.add({ file: file.name, line }, message);
    };
    const row = (cells: Row): void => {
      const why = rows.add(cells, file.name);
      if (why !== undefined) problem(cells.line, why);
    };
    const ignored = (line: number, text: string): void => {
      rows.note('column', { file: file.name, line }, text);
    };
    if ('problem' in file) problem(0, file.problem);
    else await readRows(file.bytes, { ignored, problem, row, hasEnough: () => problems.hasEnough });
    rows.endFile(file.name);
    if (problems.hasEnough) break;
  }
  const table = rows.toTable();
  if (table.size === 0 && problems.isEmpty)
    problems.add({ file: files[0]?.name ?? 'the table', line: 0 }, 'has no numbers');
  await index(table, problems);
  return { table, digest: await digestOf(table.bytes), problems };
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
function conflictOf(row: NumberRow, others: readonly NumberRow[]): string | undefined {
  if (others.length >= MAX_ROWS_PER_NUMBER) return `${row.pattern} has more than ${MAX_ROWS_PER_NUMBER} rows`;
  const first = others.find(
    ({ priority, target }) => target === row.target || [priority, row.priority].includes(undefined),
  );
  if (first === undefined) return undefined;
  const where = first.file === row.file ? `line ${first.line}` : `${first.file}:${first.line}`;
  const spelling = first.pattern === row.pattern ? '' : `, which has ${first.pattern}`;
  const advice =
    first.target === row.target ? '' : ': to try both, give each a whole number in a column priority';
  return `${row.pattern} is a duplicate of ${where}${spelling}${advice}`;
}

/** Collects rows in the layout of a `NumberTable`. */
class Rows {
  readonly #words = new Words();
  readonly #priorities = new Words();
  #isRanked = false;
  readonly #oddities = new Map<string, Oddity>();
  readonly #maxRows: number;
  #patterns = Buffer.alloc(4096);
  #patternBytes = 0;
  #count = 0;
  #countInFile = 0;
  readonly #files: { name: string; rows: number }[] = [];
  readonly #targets = new Map<string, TableTarget & { position: number }>();
  readonly #prefixLengths = new Set<number>();

  constructor(fileBytes: number) {
    this.#maxRows = SPARE_BLOCKS + fileBytes / MIN_ROW_BYTES;
  }

  /** Returns why the row cannot be used. */
  add({ isPrefix, line, numbers, priority, target }: Row, file: string): string | undefined {
    if (numbers[0] === '') return `the row has target ${quoted(target)}, but no number`;
    const read = readPatterns(numbers, isPrefix);
    if ('problem' in read) return `${numbers.map(quoted).join(' to ')} ${read.problem}`;
    const [first = ''] = read.patterns;
    if (target === '') return `${first} has no target`;
    if (this.#count + read.patterns.length > MAX_NUMBERS) return `a table has at most ${MAX_NUMBERS} numbers`;
    if (this.#count > this.#maxRows) return 'too many ranges do not begin and end at round numbers';
    const position = this.#countTarget(target.slice(0, MAX_NAME_LENGTH));
    if (position === undefined) return `a table names at most ${MAX_TARGETS} targets`;
    const rank = this.#rankOf(priority, { file, line });
    const kind = oddityOf(first);
    if (kind) this.note(kind, { file, line }, first);
    for (const pattern of read.patterns) this.#append(pattern, line, position, rank);
    return undefined;
  }

  note(kind: Oddity['kind'], place: Pick<Oddity, 'file' | 'line'>, cell: string): void {
    const key = kind === 'column' ? quoted(cell) : kind;
    const known = this.#oddities.get(key);
    if (known) known.rows++;
    else if (kind !== 'column' || this.#oddities.size < MAX_IGNORED_COLUMNS)
      this.#oddities.set(key, { ...place, kind, text: quoted(cell), rows: 1 });
  }

  #rankOf(priority: string, place: Pick<Oddity, 'file' | 'line'>): number {
    if (PRIORITY.test(priority)) return parseInt(priority, 10);
    if (priority !== '') this.note('priority', place, priority);
    return NO_PRIORITY;
  }

  endFile(name: string): void {
    this.#files.push({ name, rows: this.#countInFile });
    this.#countInFile = 0;
  }

  toTable(): NumberTable {
    const summary = {
      files: this.#files,
      targets: [...this.#targets.values()].map(({ name, firstRow, rows }) => ({ name, firstRow, rows })),
      prefixLengths: [...this.#prefixLengths].sort((left, right) => right - left),
      oddities: this.#oddities.size > 0 ? [...this.#oddities.values()] : undefined,
    };
    const patterns = this.#patterns.subarray(0, this.#patternBytes);
    return NumberTable.of(
      summary,
      this.#words.all,
      patterns,
      this.#isRanked ? this.#priorities.all : undefined,
    );
  }

  /** Returns the position of the target; undefined if there are too many. */
  #countTarget(name: string): number | undefined {
    const position = this.#targets.size;
    if (!this.#targets.has(name) && position < MAX_TARGETS) {
      // A slice would keep its whole cell in memory.
      const copy = structuredClone(name);
      this.#targets.set(copy, { name: copy, firstRow: this.#count, rows: 0, position });
    }
    const target = this.#targets.get(name);
    if (target) target.rows++;
    return target?.position;
  }

  #append(pattern: string, line: number, target: number, priority: number): void {
    if (this.#patternBytes + pattern.length > this.#patterns.length)
      this.#patterns = Buffer.concat([this.#patterns], 2 * this.#patterns.length);
    this.#patternBytes += this.#patterns.write(pattern, this.#patternBytes, 'latin1');
    for (const word of [this.#patternBytes, line, target]) this.#words.add(word);
    this.#priorities.add(priority);
    this.#isRanked ||= priority !== NO_PRIORITY || pattern.endsWith('X');
    if (/[*X]$/.test(pattern)) this.#prefixLengths.add(prefixLength(pattern));
    this.#count++;
    this.#countInFile++;
  }
}

/** A growing list outside the heap. */
class Words {
  #words = new Uint32Array(1024);
  #wordCount = 0;

  get all(): Uint32Array {
    return this.#words.subarray(0, this.#wordCount);
  }

  add(word: number): void {
    if (this.#wordCount === this.#words.length) {
      const larger = new Uint32Array(2 * this.#words.length);
      larger.set(this.#words);
      this.#words = larger;
    }
    this.#words[this.#wordCount++] = word;
  }
}
