import { BoundedMap } from '../../common/bounded-map.ts';
import type { Logger } from '../../runtime/logger.ts';

/** Why the call file was not written or read. */
export type CallFileProblem = 'full' | 'write' | 'slow' | 'read' | 'damaged' | 'version';

/** The metrics of the call file; docs/reference/metrics.md describes them. */
export interface CallFileInstruments {
  readonly callFileBytes: { set(value: number): void };
  readonly callFileErrors: { inc(labels: { reason: CallFileProblem }): void };
  readonly callFileFailing: { set(value: number): void };
}

const EVENTS: Readonly<Record<CallFileProblem, string>> = {
  full: 'no room to save calls',
  write: 'call file not written',
  slow: 'disk is too slow; the latest changes of calls are not saved',
  read: 'unreadable call file',
  damaged: 'call file is damaged or belongs to another voter file; using the valid parts',
  version: 'call file is of a later release; ignoring it',
};

/** A problem that lasts is logged again after this time. */
const REPEAT_AFTER_MS = 60_000;

/** Logs and counts what happens to the call file. */
export class CallFileStatus {
  readonly #log: Logger;
  readonly #metrics: CallFileInstruments;
  readonly #logged: BoundedMap<string, true>;
  #trouble = '';
  /** Whether a problem was logged since saving last worked. */
  #isLogged = false;

  constructor(log: Logger, metrics: CallFileInstruments, nowMs: () => number) {
    this.#log = log;
    this.#metrics = metrics;
    this.#logged = new BoundedMap({ age: { ms: REPEAT_AFTER_MS, nowMs } });
  }

  /** Why changes are not saved; '' if they are. */
  get trouble(): string {
    return this.#trouble;
  }

  restored(records: number, ageMs: number): void {
    this.#log.info('records restored from disk', { records, ageSeconds: Math.round(ageMs / 1000) });
  }

  /** Counts and logs a problem, without marking the file as failing. Returns whether it was logged. */
  problem(reason: CallFileProblem, details: object, event: string = EVENTS[reason]): boolean {
    this.#metrics.callFileErrors.inc({ reason });
    if (this.#logged.has(event)) return false;
    this.#logged.set(event, true);
    this.#log.warn(event, { code: 'CALL_FILE', reason, ...details });
    return true;
  }

  /** Reports a problem that keeps changes from being saved. The file counts as failing until `saved` is called. */
  failing(reason: CallFileProblem, details: object, event?: string): void {
    if (this.problem(reason, details, event)) this.#isLogged = true;
    this.#trouble = event ?? EVENTS[reason];
    this.#metrics.callFileFailing.set(1);
  }

  /** The file is up to date, but lacks this many records. */
  lacking(records: number): void {
    this.failing('full', { unsavedCdrs: records }, 'no room to save all waiting CDRs; calls are still saved');
  }

  saved(): void {
    if (this.#trouble === '') return;
    if (this.#isLogged) this.#log.info('calls are saved again');
    this.#trouble = '';
    this.#isLogged = false;
    this.#metrics.callFileFailing.set(0);
  }

  /** Saving was turned off. */
  removed(): void {
    this.#trouble = '';
    this.#isLogged = false;
    this.#metrics.callFileFailing.set(0);
    this.resized(0);
  }

  resized(bytes: number): void {
    this.#metrics.callFileBytes.set(bytes);
  }
}
