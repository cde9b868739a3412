import { HOUR_MS } from '../../../common/time-units.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { MediaLayer } from '../../media/layer.ts';
import { decodeCdr } from './cdr-record.ts';

/** How long CDRs wait to leave together, in ms. A request costs as much CPU time as a few calls. */
const ROUND_MS = 1_000;
const MAX_BATCH = 500;
const TIMEOUT_MS = 15_000;
const MAX_RETRY_MS = 5_000;
const MAX_RETRY_AFTER_MS = 60_000;
/** How long a pod that stops waits for the receiver, in ms. */
const FLUSH_MS = 3_000;

/** Why a receiver has not confirmed a batch. */
export interface DeliveryFailure {
  /** For the log; without credentials. */
  readonly error: string;
  /** The receiver works, but not for the content or size of this batch. */
  readonly isRefusal?: boolean;
  readonly retryAfterMs?: number;
}

/** Where CDRs go. It gets one batch at a time. */
export interface CdrReceiver {
  /** Calls `done` later, without a failure if all lines are stored. Only the first call counts. */
  send(lines: readonly string[], done: (failure?: DeliveryFailure) => void): void;
  /** Closes the connection. The next batch opens another one. */
  close(): void;
}

/** Sends CDRs to the receiver in batches. A batch that is refused is halved until the CDR to blame is found, which then waits apart. */
export class CdrDelivery<Cdr extends { readonly bytes: Uint8Array; readonly key: string }> {
  readonly #parts: MediaLayer;
  readonly #end: (cdr: Cdr) => void;
  readonly #due = new Set<Cdr>();
  readonly #refused = new Set<Cdr>();
  readonly #rounds: RepeatedTask;
  #receiver: CdrReceiver | undefined;
  #batchSize = MAX_BATCH;
  #isSending = false;
  #failures = 0;
  #retryAtMs = 0;
  /** When the next refused CDR gets another chance. */
  #refusedAtMs = 0;
  /** For how long CDRs have waited while there was no receiver. */
  #unwantedMs = 0;
  #flushed: (() => void) | undefined;

  /** `end` is called for each CDR that is confirmed or dropped, and must delete it. */
  constructor(parts: MediaLayer, end: (cdr: Cdr) => void) {
    this.#parts = parts;
    this.#end = end;
    this.#rounds = new RepeatedTask(parts.wheel, ROUND_MS, () => this.#round());
  }

  get hasReceiver(): boolean {
    return this.#receiver !== undefined;
  }

  /** What waits goes to this receiver from now on. */
  use(receiver: CdrReceiver | undefined): void {
    this.#receiver?.close();
    this.#receiver = receiver;
    this.#retryAtMs = this.#unwantedMs = 0;
  }

  add(cdr: Cdr): void {
    this.#due.add(cdr);
    this.#rounds.wake();
  }

  delete(cdr: Cdr): void {
    this.#due.delete(cdr);
    this.#refused.delete(cdr);
  }

  /** Drops a refused CDR for a new one. False if there is none, so that the new one counts as dropped. */
  makeRoom(): boolean {
    const [refused] = this.#refused;
    this.drop('cdr.buffer is full', refused);
    return refused !== undefined;
  }

  /** Makes a last attempt, because the process ends. */
  async stop(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#flushed = resolve;
      this.#parts.wheel.set(FLUSH_MS, resolve);
      this.#sendNext();
    });
    this.use(undefined);
  }

  #round(): boolean {
    if (!this.#receiver) this.#unwantedMs += ROUND_MS;
    else if (this.#parts.monotonicMs() >= this.#retryAtMs) this.#sendNext();
    // The setting may only be on its way to this pod.
    if (this.#unwantedMs >= HOUR_MS)
      for (const cdr of [...this.#due, ...this.#refused]) this.drop('no receiver is configured', cdr);
    return this.#due.size + this.#refused.size > 0;
  }

  #sendNext(): void {
    if (this.#isSending) return;
    const { wheel } = this.#parts;
    const receiver = this.#receiver;
    const batch = this.#nextBatch();
    if (!receiver || batch.length === 0) {
      this.#flushed?.();
      return;
    }
    let isOpen = true;
    const done = (failure?: DeliveryFailure): void => {
      if (!isOpen) return;
      isOpen = this.#isSending = false;
      wheel.clear(timer);
      if (!failure) this.#confirmed(batch);
      else if (failure.isRefusal === true) this.#wasRefused(batch, failure);
      else this.#failed(batch, failure);
    };
    const timer = wheel.set(TIMEOUT_MS, () => {
      done({ error: 'no answer in time' });
    });
    this.#isSending = true;
    receiver.send(
      batch.map(({ bytes }) => decodeCdr(bytes)?.line ?? ''),
      done,
    );
  }

  #nextBatch(): Cdr[] {
    const [refused] = this.#refused;
    if (refused && this.#parts.monotonicMs() >= this.#refusedAtMs) return [refused];
    const batch: Cdr[] = [];
    for (const cdr of this.#due) if (batch.push(cdr) === this.#batchSize) break;
    return batch;
  }

  #confirmed(batch: readonly Cdr[]): void {
    const { log, metrics } = this.#parts.runtime;
    if (this.#failures > 0) log.info('CDR receiver works again', { waiting: this.#due.size });
    const hasMore = batch.length === this.#batchSize || batch.some((cdr) => this.#refused.has(cdr));
    this.#failures = 0;
    this.#batchSize = Math.min(2 * this.#batchSize, MAX_BATCH);
    metrics.cdrDeliveries.inc({ result: 'confirmed' }, batch.length);
    for (const cdr of batch) this.#end(cdr);
    if (hasMore || this.#flushed) this.#sendNext();
  }

  #wasRefused(batch: readonly Cdr[], { error }: DeliveryFailure): void {
    const { limitReports, runtime } = this.#parts;
    const [cdr, second] = batch;
    if (second) this.#batchSize = Math.ceil(batch.length / 2);
    else if (cdr && (this.#due.delete(cdr) || this.#refused.delete(cdr))) {
      this.#refused.add(cdr);
      this.#refusedAtMs = runtime.monotonicMs() + MAX_RETRY_MS;
      runtime.metrics.cdrDeliveries.inc({ result: 'refused' });
      limitReports.logRarely('cdr_refused', (count) => {
        runtime.log.warn('CDR refused by the receiver; keeping it', {
          code: 'CDR_REFUSED',
          record: cdr.key,
          error,
          count,
        });
      });
    }
    this.#sendNext();
  }

  #failed(batch: readonly Cdr[], { error, retryAfterMs = 0 }: DeliveryFailure): void {
    const { limitReports, runtime } = this.#parts;
    const waitMs = Math.min(ROUND_MS * this.#failures++, MAX_RETRY_MS);
    this.#retryAtMs = runtime.monotonicMs() + Math.max(waitMs, Math.min(retryAfterMs, MAX_RETRY_AFTER_MS));
    this.#refusedAtMs = this.#retryAtMs + MAX_RETRY_MS;
    // A receiver may also fail because of one CDR, or of the size. So the others get ahead, in ever smaller batches.
    this.#batchSize = Math.ceil(batch.length / 2);
    for (const cdr of batch) if (this.#due.delete(cdr)) this.#due.add(cdr);
    this.#receiver?.close();
    runtime.metrics.cdrDeliveries.inc({ result: 'failed' }, batch.length);
    limitReports.logRarely('cdr_receiver', () => {
      runtime.log.warn('CDR receiver failed; keeping its CDRs', {
        code: 'CDR_RECEIVER',
        error,
        waiting: this.#due.size,
      });
    });
    this.#flushed?.();
  }

  /** Gives up a CDR: this one, or one that was never added. */
  drop(why: string, cdr?: Cdr): void {
    const { limitReports, runtime } = this.#parts;
    if (cdr) this.#end(cdr);
    runtime.metrics.cdrDeliveries.inc({ result: 'dropped' });
    limitReports.logRarely('cdr_dropped', (count) => {
      runtime.log.error('CDRs dropped; only standard output has them', { code: 'CDR_DROPPED', why, count });
    });
  }
}
