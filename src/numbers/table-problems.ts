import { printable } from '../common/printable.ts';

/** Problems beyond this number are only counted. */
const MAX_NAMED = 10;
/** After this many problems, the rest of a table is not read. */
const MAX_COUNTED = 1_000;
const MAX_QUOTED_LENGTH = 40;

/** A line of a file. Line 0 stands for the whole file. */
export interface Place {
  readonly file: string;
  readonly line: number;
}

/** Why a table is refused. */
export class TableProblems {
  /** Where the first added problem is. */
  firstPlace: Place | undefined;
  readonly #named: string[];
  #count: number;

  /** Begins with the problems of `earlier`, which stays as it is. */
  constructor(earlier?: TableProblems) {
    this.#named = earlier ? [...earlier.#named] : [];
    this.#count = earlier ? earlier.#count : 0;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  /** Whether further problems will only be counted. */
  get isFull(): boolean {
    return this.#count >= MAX_NAMED;
  }

  /** Whether it is useless to look for further problems. */
  get hasEnough(): boolean {
    return this.#count >= MAX_COUNTED;
  }

  /** One line for each problem, such as `numbers.csv:7: the row has no target`. */
  get lines(): string[] {
    const more = this.#count - this.#named.length;
    return more === 0
      ? [...this.#named]
      : [...this.#named, `and ${this.hasEnough ? 'at least ' : ''}${more} more problems`];
  }

  /** All problems in one line; undefined if there are none. */
  get text(): string | undefined {
    return this.isEmpty ? undefined : this.lines.join('; ');
  }

  add({ file, line }: Place, message: string): void {
    this.firstPlace ??= { file, line };
    if (!this.isFull)
      this.#named.push(printable(line === 0 ? `${file} ${message}` : `${file}:${line}: ${message}`));
    if (!this.hasEnough) this.#count++;
  }
}

/** A cell as a message shows it. */
export function quoted(cell: string): string {
  return `"${cell.length > MAX_QUOTED_LENGTH ? `${cell.slice(0, MAX_QUOTED_LENGTH)}…` : cell}"`;
}
