// Delivers waiting CDRs to the HTTP or PostgreSQL receiver, one batch at a time. It backs off while the receiver fails,
// checks the receiver while there is nothing to send, and makes a last attempt when the pod stops.

import { HOUR_MS } from '../../common/time-units.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { Runtime } from '../base/runtime.ts';
import { CdrBatches, type Batch } from './cdr-batches.ts';
import { decodeCdr } from './cdr-record.ts';
import { countOf, DroppedCdrs } from './dropped-cdrs.ts';

/**
 * How long CDRs are collected before they are sent as a batch, in ms. A request costs as much CPU time as a few calls.
 */
const ROUND_MS = 1_000;
/** How long a receiver has for one batch, in ms. */
export const DELIVERY_TIMEOUT_MS = 15_000;
const MAX_RETRY_MS = 5_000;
const MAX_RETRY_AFTER_MS = 60_000;
/**
 * A refused CDR is retried no sooner than this many times the duration of its last attempt, which blocked the other
 * CDRs.
 */
const REFUSED_WAIT_FACTOR = 20;
/** How long a pod that stops waits for the receiver, in ms. */
const FLUSH_MS = 3_000;

/** How often the receiver is checked while no CDR waits, in ms. */
const CHECK_MS = 10_000;

/** Why a receiver has not confirmed a batch. */
export interface DeliveryFailure {
  /** The error as text for the log, without credentials. */
  readonly error: string;
  /** The receiver says that it works, but not for the content or size of this batch. */
  readonly isRefusal?: boolean;
  /** The receiver has not seen the batch, so no CDR is to blame. */
  readonly isUnsent?: boolean;
  readonly retryAfterMs?: number;
}

/** Where CDRs go. It gets one batch at a time. */
export interface CdrReceiver {
  /** Calls `done` later, without a failure if all lines are stored. Only the first call counts. */
  send(lines: readonly string[], done: (failure?: DeliveryFailure) => void): void;
  /**
   * Tests, as far as possible without sending a CDR, whether the receiver would store one. Calls `done` like `send`.
   */
  check?(done: (failure?: DeliveryFailure) => void): void;
  /** Closes the connection. The next batch opens another one. */
  close(): void;
}

type Settled = (failure?: DeliveryFailure) => void;

interface DeliveredCdr {
  readonly bytes: Uint8Array;
  readonly key: string;
  readonly isAnswered: boolean;
}

export interface CdrDeliveryParts {
  readonly limitReports: LimitReports;
  readonly monotonicMs: () => number;
  readonly runtime: Runtime;
  readonly wheel: TimingWheel;
}

/** Sends CDRs to the receiver, in a turn of batches each second, and less often while it fails. */
export class CdrDelivery<Cdr extends DeliveredCdr> {
  /** Whether a receiver is configured. It is a plain field instead of a getter, because it is read for every call. */
  hasReceiver = false;
  readonly dropped: DroppedCdrs;
  readonly #parts: CdrDeliveryParts;
  readonly #end: (cdr: Cdr) => void;
  readonly #batches = new CdrBatches<Cdr>();
  readonly #rounds: RepeatedTask;
  readonly #checks: RepeatedTask;
  /** `#failure` is the last error, until a batch is confirmed. `#refusal` is the error for the last refused CDR. */
  #failure: string | undefined;
  #refusal: string | undefined;
  /** Whether a batch was sent since the last check was due. */
  #hasSent = false;
  #receiver: CdrReceiver | undefined;
  /** What the batches of this turn say about the receiver; undefined between turns. */
  #turn: 'nothing' | 'failing' | 'working' | undefined;
  #failedTurns = 0;
  #isFailureLogged = false;
  #retryAtMs = 0;
  /** When refused CDRs get another chance. */
  #refusedAtMs = 0;
  /** For how long CDRs have waited while there was no receiver. */
  #unwantedMs = 0;
  #flushed: (() => void) | undefined;

  /** `end` is called for each CDR that is confirmed or dropped, and must delete it. */
  constructor(parts: CdrDeliveryParts, end: (cdr: Cdr) => void) {
    this.dropped = new DroppedCdrs(parts.runtime);
    this.#parts = parts;
    this.#end = end;
    this.#rounds = new RepeatedTask(parts.wheel, ROUND_MS, () => this.#round());
    this.#checks = new RepeatedTask(parts.wheel, CHECK_MS, () => this.#check());
  }

  /** Why the receiver fails, or refuses a CDR that still waits; undefined if it does neither. */
  get lastError(): string | undefined {
    return this.#failure ?? (this.#batches.hasRefused ? this.#refusal : undefined);
  }

  /** Switches to another receiver, or to none. The CDRs that are already waiting go to the new receiver. */
  use(receiver: CdrReceiver | undefined): void {
    this.#receiver?.close();
    this.#receiver = receiver;
    this.hasReceiver = receiver !== undefined;
    this.#retryAtMs = this.#refusedAtMs = this.#unwantedMs = 0;
    this.#failure = undefined;
    this.#hasSent = false;
    if (this.#check()) this.#checks.wake();
  }

  add(cdr: Cdr): void {
    this.#batches.add(cdr);
    this.#rounds.wake();
  }

  delete(cdr: Cdr): void {
    this.#batches.delete(cdr);
  }

  /** Drops a CDR that is worth less than a new one. False if there is none. */
  makeRoom(isForAnswered: boolean): boolean {
    const cdr = this.#batches.leastFor(isForAnswered);
    if (cdr) this.#drop('cdr.buffer is full', [cdr]);
    return cdr !== undefined;
  }

  /** Makes a last attempt to deliver the waiting CDRs, because the process ends. */
  async stop(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#flushed = resolve;
      this.#parts.wheel.set(FLUSH_MS, resolve);
      this.#batches.beginTurn({ isLast: true });
      if (!this.#turn) this.#sendNext();
    });
    this.use(undefined);
  }

  #round(): boolean {
    const nowMs = this.#parts.monotonicMs();
    if (!this.#receiver) this.#unwantedMs += ROUND_MS;
    else if (this.#turn) this.#batches.admitNew();
    else if (nowMs >= this.#retryAtMs) {
      this.#batches.beginTurn({ withRefused: nowMs >= this.#refusedAtMs });
      this.#sendNext();
    }
    // CDRs are kept for an hour without a receiver, since the config that names one may not have reached this pod yet.
    if (this.#unwantedMs >= HOUR_MS) this.#drop('no receiver is configured', this.#batches.all);
    return this.#batches.size > 0;
  }

  /**
   * Checks the receiver if it has been idle since the last check. Returns false if the receiver does not support
   * checks.
   */
  #check(): boolean {
    const receiver = this.#receiver;
    const check = receiver?.check?.bind(receiver);
    if (!receiver || !check) return false;
    if (!this.#turn && !this.#hasSent && this.#batches.size === 0)
      this.#ask(receiver, check, (failure) => {
        if (receiver === this.#receiver) this.#checked(failure);
        this.#sendNext();
      });
    this.#hasSent = false;
    return true;
  }

  #checked(failure: DeliveryFailure | undefined): void {
    if (failure) this.#noteFailure([], failure.error);
    else this.#noteSuccess();
  }

  #sendNext(): void {
    const { monotonicMs } = this.#parts;
    const receiver = this.#receiver;
    const batch = receiver && this.#batches.next();
    if (!batch) {
      this.#endTurn();
      return;
    }
    const sentMs = monotonicMs();
    const lines = batch.cdrs.map(({ bytes }) => decodeCdr(bytes)?.line ?? '');
    this.#hasSent = true;
    this.#ask(receiver, receiver.send.bind(receiver, lines), (failure) => {
      if (failure) this.#failed(batch, failure, monotonicMs() - sentMs);
      else this.#confirmed(batch);
    });
  }

  /** Runs a send or a check at the receiver, and calls `use` exactly once: with the result, or with a timeout error. */
  #ask(receiver: CdrReceiver, question: (done: Settled) => void, use: Settled): void {
    const { wheel } = this.#parts;
    let isOpen = true;
    const done: Settled = (failure) => {
      if (!isOpen) return;
      isOpen = false;
      wheel.clear(timer);
      use(failure);
    };
    const timer = wheel.set(DELIVERY_TIMEOUT_MS, () => {
      receiver.close();
      done({ error: 'no answer in time' });
    });
    this.#turn ??= 'nothing';
    question(done);
  }

  #endTurn(retryAfterMs = 0): void {
    let waitMs = 0;
    if (this.#turn === 'failing') {
      waitMs = Math.min(ROUND_MS * this.#failedTurns++, MAX_RETRY_MS);
      this.#receiver?.close();
    }
    this.#retryAtMs =
      this.#parts.monotonicMs() + Math.max(waitMs, Math.min(retryAfterMs, MAX_RETRY_AFTER_MS));
    this.#turn = undefined;
    this.#flushed?.();
  }

  #noteSuccess(): void {
    const { log } = this.#parts.runtime;
    if (this.#isFailureLogged) log.info('CDR receiver works again', { waiting: this.#batches.size });
    this.#isFailureLogged = false;
    this.#failure = undefined;
    this.#failedTurns = 0;
    this.#turn = 'working';
  }

  #confirmed(batch: Batch<Cdr>): void {
    const { metrics } = this.#parts.runtime;
    this.#noteSuccess();
    this.#batches.confirmed(batch);
    metrics.cdrDeliveries.inc({ result: 'confirmed' }, batch.cdrs.length);
    for (const cdr of batch.cdrs) this.#end(cdr);
    if (this.#flushed) this.#batches.admitNew();
    this.#sendNext();
  }

  #failed(batch: Batch<Cdr>, failure: DeliveryFailure, tookMs: number): void {
    const { error, isRefusal = false, isUnsent = false, retryAfterMs = 0 } = failure;
    const isRefused = !isUnsent && this.#batches.failed(batch, isRefusal);
    if (isRefused) this.#noteRefusal(batch, error, Math.max(REFUSED_WAIT_FACTOR * tookMs, retryAfterMs));
    else if (!isRefusal) this.#noteFailure(batch.cdrs, error);
    if (isUnsent || (retryAfterMs > 0 && !isRefused && !isRefusal)) this.#endTurn(retryAfterMs);
    else this.#sendNext();
  }

  #noteRefusal({ cdrs }: Batch<Cdr>, error: string, waitMs: number): void {
    const { limitReports, runtime } = this.#parts;
    this.#refusal = error;
    const longestMs = REFUSED_WAIT_FACTOR * DELIVERY_TIMEOUT_MS;
    this.#refusedAtMs = runtime.monotonicMs() + Math.max(MAX_RETRY_MS, Math.min(waitMs, longestMs));
    runtime.metrics.cdrDeliveries.inc({ result: 'refused' }, cdrs.length);
    limitReports.logRarely('cdr_refused', (count) => {
      runtime.log.warn('CDR refused by the receiver; keeping it', {
        code: 'CDR_REFUSED',
        record: cdrs[0]?.key,
        error,
        count,
      });
    });
  }

  #noteFailure(cdrs: readonly Cdr[], error: string): void {
    const { limitReports, runtime } = this.#parts;
    this.#failure = error;
    if (this.#turn !== 'working') this.#turn = 'failing';
    runtime.metrics.cdrDeliveries.inc({ result: 'failed' }, cdrs.length);
    limitReports.logRarely('cdr_receiver', () => {
      this.#isFailureLogged = true;
      runtime.log.warn('CDR receiver failed; keeping its CDRs', {
        code: 'CDR_RECEIVER',
        error,
        waiting: this.#batches.size,
      });
    });
  }

  #drop(why: string, cdrs: readonly Cdr[]): void {
    for (const cdr of cdrs) this.#end(cdr);
    if (cdrs.length > 0) this.dropped.add(why, countOf(cdrs));
  }
}
