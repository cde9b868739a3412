import { backOffMs } from '../common/back-off.ts';
import type { Clock } from './clock.ts';

/** About as much as a pipe holds. Lines of one task are written together, up to this size. */
const BATCH_BYTES = 32 * 1024;
/** Memory of a waiting line besides its characters. */
const LINE_BYTES = 48;
/** How much of the room log lines may take. CDRs may take all of it. */
const LOG_SHARE = 1 / 4;
/** The pause before the next write when the reader has taken nothing, in ms. It doubles from `first` up to `most`. */
const RETRY_MS = { first: 2, most: 100 };
/** How often losses are reported while lines still wait, in ms. */
const REPORT_MS = 10_000;
/** Errors after which lines are kept: a reader may catch up, and a disk may get room. */
const PASSING: ReadonlySet<string | undefined> = new Set(['EAGAIN', 'EDQUOT', 'EINTR', 'ENOSPC']);
const NEWLINE = 10;

/** The kinds of line, in the order in which waiting ones are written. */
export const LINE_KINDS = ['cdr', 'log'] as const;
export type LineKind = (typeof LINE_KINDS)[number];

/** Writes the start of the bytes without waiting, and returns their number. Throws the error of the system if it takes none. */
export type Sink = (bytes: Uint8Array) => number;

/** How many lines of each kind were lost, and the last error of the sink. */
export type Losses = Record<LineKind, number> & { error: string };

/** Lines that wait, and their estimated memory. */
interface Queue {
  lines: string[];
  bytes: number;
}

/** Log lines and CDRs on their way to a reader that may be slow, stuck or gone. It never waits, and keeps a bounded number of bytes. */
export class LineOutput {
  /** Lines that were lost since the start. */
  readonly lost: Record<LineKind, number> = { cdr: 0, log: 0 };
  /** Gets the losses since its last call, when the sink takes lines again. A line that it writes is kept. */
  onLosses: (losses: Losses) => void = () => undefined;
  readonly #sink: Sink;
  readonly #maxBytes: number;
  readonly #clock: Clock;
  readonly #queues: Record<LineKind, Queue> = { cdr: { lines: [], bytes: 0 }, log: { lines: [], bytes: 0 } };
  /** The rest of the lines that are being written. */
  #batch: { kind: LineKind; bytes: Uint8Array } | undefined;
  /** Whether the sink has the start of a line without its end. */
  #isInLine = false;
  #unreported: Losses = { cdr: 0, log: 0, error: '' };
  #reportedMs = -Infinity;
  #trouble = '';
  #isReporting = false;
  #bytesSinceFlush = 0;
  #isScheduled = false;
  #retries = 0;

  constructor(sink: Sink, maxBytes: number, clock: Clock) {
    this.#sink = sink;
    this.#maxBytes = maxBytes;
    this.#clock = clock;
  }

  /** Estimated memory of the lines that wait. */
  get waitingBytes(): number {
    return this.#queues.cdr.bytes + this.#queues.log.bytes + (this.#batch?.bytes.length ?? 0);
  }

  /** Why the sink has taken nothing at the last attempt; '' if it has. */
  get trouble(): string {
    return this.#trouble;
  }

  /** Writes a line when the current task has ended. */
  write(kind: LineKind, line: string): void {
    const bytes = line.length + LINE_BYTES;
    this.#bytesSinceFlush += bytes;
    if (this.#bytesSinceFlush > BATCH_BYTES && !this.#isReporting) this.flush();
    if (!this.#makeRoom(kind, bytes)) {
      this.#lose(kind, 1);
      return;
    }
    const queue = this.#queues[kind];
    queue.lines.push(line);
    queue.bytes += bytes;
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    process.nextTick(this.#flushAndRetry);
  }

  /** Writes as much as the sink takes now. */
  flush(): void {
    this.#bytesSinceFlush = 0;
    while ((this.#batch ??= this.#nextBatch())) {
      const { bytes, kind } = this.#batch;
      let written: number;
      try {
        written = this.#sink(bytes);
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        this.#trouble = code === 'EAGAIN' ? 'the reader is too slow' : message;
        this.#unreported.error = this.#trouble;
        if (PASSING.has(code)) return;
        this.discard();
        return;
      }
      if (written === 0) return;
      this.#trouble = '';
      this.#retries = 0;
      this.#isInLine = bytes[written - 1] !== NEWLINE;
      this.#batch = written < bytes.length ? { kind, bytes: bytes.subarray(written) } : undefined;
      this.#reportIfDue();
    }
  }

  /** Gives up all lines that wait. Returns the losses that were not reported. */
  discard(): Losses {
    const batch = this.#batch;
    this.#batch = undefined;
    if (batch) this.#lose(batch.kind, linesIn(batch.bytes));
    for (const kind of LINE_KINDS) this.#discardQueue(kind);
    return this.#unreported;
  }

  readonly #flushAndRetry = (): void => {
    this.flush();
    this.#isScheduled = this.waitingBytes > 0;
    if (!this.#isScheduled) return;
    this.#clock.after(backOffMs(RETRY_MS.first, this.#retries++, RETRY_MS.most), this.#flushAndRetry);
  };

  /** Whether a line fits into the buffer. Waiting log lines are discarded to make room for a CDR. */
  #makeRoom(kind: LineKind, bytes: number): boolean {
    if (this.#isReporting) return true;
    if (kind === 'log' && this.#queues.log.bytes + bytes > LOG_SHARE * this.#maxBytes) return false;
    if (kind === 'cdr' && this.waitingBytes + bytes > this.#maxBytes) this.#discardQueue('log');
    return this.waitingBytes + bytes <= this.#maxBytes;
  }

  #nextBatch(): { kind: LineKind; bytes: Uint8Array } | undefined {
    const kind = LINE_KINDS.find((each) => this.#queues[each].lines.length > 0);
    if (kind === undefined) return undefined;
    const queue = this.#queues[kind];
    // A line that an error has cut off must not spoil the next one.
    let text = this.#isInLine ? '\n' : '';
    let count = 0;
    for (const line of queue.lines) {
      text += `${line}\n`;
      queue.bytes -= line.length + LINE_BYTES;
      count++;
      if (text.length >= BATCH_BYTES) break;
    }
    queue.lines.splice(0, count);
    return { kind, bytes: Buffer.from(text) };
  }

  #discardQueue(kind: LineKind): void {
    this.#lose(kind, this.#queues[kind].lines.length);
    this.#queues[kind] = { lines: [], bytes: 0 };
  }

  #lose(kind: LineKind, count: number): void {
    this.lost[kind] += count;
    this.#unreported[kind] += count;
  }

  #reportIfDue(): void {
    const losses = this.#unreported;
    if (losses.cdr + losses.log === 0) return;
    const nowMs = this.#clock.nowMs();
    // The report waits while the queue is crowded, since a CDR could displace it.
    const isCrowded = this.waitingBytes > this.#maxBytes / 2;
    if (isCrowded || (this.waitingBytes > 0 && nowMs - this.#reportedMs < REPORT_MS)) return;
    this.#unreported = { cdr: 0, log: 0, error: losses.error };
    this.#reportedMs = nowMs;
    this.#isReporting = true;
    try {
      this.onLosses(losses);
    } finally {
      this.#isReporting = false;
    }
  }
}

/**
 * Counts the lines in a batch. A leading line break is skipped: its line is counted already, or the reader has all of
 * it.
 */
function linesIn(bytes: Uint8Array): number {
  let count = 0;
  for (let at = bytes.indexOf(NEWLINE, 1); at >= 0; at = bytes.indexOf(NEWLINE, at + 1)) count++;
  return count;
}
