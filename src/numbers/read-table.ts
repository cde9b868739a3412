import { readRows } from './csv-rows.ts';
import { readPattern } from './number-cell.ts';
import { prefixLength } from './number-keys.ts';
import { NumberTable, type TableTarget } from './number-table.ts';
import { Pace } from './pace.ts';
import { quoted, TableProblems } from './table-problems.ts';
import { digestOf, type TableVersion } from './table-version.ts';

const MAX_NUMBERS = 500_000;
const MAX_TARGETS = 4096;
/** Longer than the name of any target. */
const MAX_NAME_LENGTH = 64;
/** What the shortest rows take while they are read, and what the most and longest ones take. */
const MEMORY_PER_FILE_BYTE = 7;
const MAX_ROWS_BYTES = 72 * 1024 * 1024;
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
  const rows = new Rows();
  for (const file of files) {
    const problem = (line: number, message: string): void => {
      problems.add({ file: file.name, line }, message);
    };
    const row = (line: number, number: string, target: string): void => {
      const why = rows.add(line, number, target);
      if (why !== undefined) problem(line, why);
    };
    if ('problem' in file) problem(0, file.problem);
    else await readRows(file.bytes, { problem, row, hasEnough: () => problems.hasEnough });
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
    const first = table.enter(position);
    if (first === undefined) continue;
    const row = table.rowAt(position);
    const where = first.file === row.file ? `line ${first.line}` : `${first.file}:${first.line}`;
    const spelling = first.pattern === row.pattern ? '' : `, which has ${first.pattern}`;
    problems.add(row, `${row.pattern} is a duplicate of ${where}${spelling}`);
  }
}

/** Collects rows in the layout of a `NumberTable`. */
class Rows {
  #words = new Uint32Array(1024);
  #wordCount = 0;
  #patterns = Buffer.alloc(4096);
  #patternBytes = 0;
  #count = 0;
  #countInFile = 0;
  readonly #files: { name: string; rows: number }[] = [];
  readonly #targets = new Map<string, TableTarget & { position: number }>();
  readonly #prefixLengths = new Set<number>();

  /** Returns why the row cannot be used. */
  add(line: number, number: string, target: string): string | undefined {
    if (number === '') return `the row has target ${quoted(target)}, but no number`;
    const read = readPattern(number);
    if ('problem' in read) return `${quoted(number)} ${read.problem}`;
    if (target === '') return `${read.pattern} has no target`;
    if (this.#count === MAX_NUMBERS) return `a table has at most ${MAX_NUMBERS} numbers`;
    const position = this.#countTarget(target.slice(0, MAX_NAME_LENGTH));
    if (position === undefined) return `a table names at most ${MAX_TARGETS} targets`;
    this.#append(read.pattern, line, position);
    return undefined;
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
    };
    const patterns = this.#patterns.subarray(0, this.#patternBytes);
    return NumberTable.of(summary, this.#words.subarray(0, this.#wordCount), patterns);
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

  #append(pattern: string, line: number, target: number): void {
    if (this.#patternBytes + pattern.length > this.#patterns.length)
      this.#patterns = Buffer.concat([this.#patterns], 2 * this.#patterns.length);
    this.#patternBytes += this.#patterns.write(pattern, this.#patternBytes, 'latin1');
    for (const word of [this.#patternBytes, line, target]) this.#appendWord(word);
    if (pattern.endsWith('*')) this.#prefixLengths.add(prefixLength(pattern));
    this.#count++;
    this.#countInFile++;
  }

  #appendWord(word: number): void {
    if (this.#wordCount === this.#words.length) {
      const larger = new Uint32Array(2 * this.#words.length);
      larger.set(this.#words);
      this.#words = larger;
    }
    this.#words[this.#wordCount++] = word;
  }
}
