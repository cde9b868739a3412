import type { Runtime } from '../../base/runtime.ts';

/** CDRs are forgotten, and searched, this many at a time. */
const BATCH_SIZE = 100;
/** A string takes two bytes for each character if one of them needs it. */
const BYTES_PER_CHARACTER = 2;

interface Batch {
  readonly lines: string[];
  bytes: number;
  /** When it got its last line, in ms since 1970. */
  lastMs: number;
}

/** Writes the CDRs of this pod, and keeps the last ones as lines, within a fixed amount of memory. */
export class RecentCdrs {
  readonly #runtime: Runtime;
  readonly #maxBytes: number;
  /** Oldest first. */
  readonly #batches: Batch[] = [];
  #bytes = 0;
  #keptSinceMs: number;

  constructor(runtime: Runtime, maxBytes: number) {
    this.#runtime = runtime;
    this.#maxBytes = maxBytes;
    this.#keptSinceMs = this.#systemMs();
  }

  /** All CDRs that were written after this time are there. */
  get keptSinceMs(): number {
    return this.#keptSinceMs;
  }

  write(line: string): void {
    this.#runtime.writeLine(line);
    let batch = this.#batches.at(-1);
    if (batch === undefined || batch.lines.length === BATCH_SIZE) {
      batch = { lines: [], bytes: 0, lastMs: 0 };
      this.#batches.push(batch);
    }
    const bytes = line.length * BYTES_PER_CHARACTER;
    batch.lines.push(line);
    batch.bytes += bytes;
    batch.lastMs = this.#systemMs();
    this.#bytes += bytes;
    while (this.#bytes > this.#maxBytes) this.#forgetOldest();
  }

  /** The lines in batches, newest first. Batches that were complete before `sinceMs` are left out. */
  batches(sinceMs: number): (readonly string[])[] {
    const recent = this.#batches.filter(({ lastMs }) => lastMs >= sinceMs);
    return recent.map(({ lines }) => lines.toReversed()).reverse();
  }

  #systemMs(): number {
    return this.#runtime.wallMs() + this.#runtime.clock.offsetMs();
  }

  #forgetOldest(): void {
    const oldest = this.#batches.shift();
    if (oldest === undefined) return;
    this.#bytes -= oldest.bytes;
    this.#keptSinceMs = oldest.lastMs;
  }
}
