import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { TimerEntry, TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { Call } from '../call.ts';
import type { Occupant, Operation } from './operation-slot.ts';
import { RETRY_MS, type PacedTask, type Pacer, type Turn } from '../pacer.ts';

export interface RunParts {
  /** Whether the pod has the lease that the operation needs. */
  readonly hasLease: (record: DialogRecord) => boolean;
  readonly pacer: Pacer;
  /** The runs that have a slot. */
  readonly running?: Set<Run>;
  readonly wheel: TimingWheel;
}

/** The result of a wait, until a step can take it. */
interface Result {
  readonly next: () => void;
  readonly dropped: () => void;
}

/** One operation on one call. It wakes the operation, and checks slot, phase and lease before each step. */
export class Run<Running extends Operation = Operation> implements Occupant<Running> {
  readonly call: Call;
  readonly operation: Running;
  readonly #parts: RunParts;
  readonly #record: DialogRecord;
  readonly #results: Result[] = [];
  #alarm: TimerEntry | undefined;
  #soon: TimerEntry | undefined;
  #isStepping = false;
  #awaitsOutbox = false;

  constructor(parts: RunParts, call: Call, operation: Running) {
    this.call = call;
    this.operation = operation;
    this.#parts = parts;
    this.#record = call.record;
    parts.running?.add(this);
  }

  get isCurrent(): boolean {
    return this.call.slot.has(this);
  }

  /** Whether the call goes on here with the record that the operation has edited, even if that has been interrupted. */
  get hasCall(): boolean {
    const { phase, record } = this.call;
    return record === this.#record && (phase.name === 'up' || phase.name === 'ending');
  }

  /** Whether a step could run now. This is for work that cannot wait for a step, such as a retransmission. */
  mayAct(): boolean {
    return this.isCurrent && this.call.phase.name === 'up' && this.#parts.hasLease(this.call.record);
  }

  /** Asks for a step because something has happened in the call, unless the current step has caused that itself. */
  notify(): void {
    if (!this.#isStepping) this.wake();
  }

  /** Asks for a step after the current task. */
  wake(): void {
    if (!this.isCurrent) return;
    this.#soon ??= this.#parts.wheel.set(0, () => {
      this.#soon = undefined;
      this.proceed();
    });
  }

  /** Asks for a step after this delay, even if nothing happens. It replaces the delay of any earlier `wakeIn`. */
  wakeIn(delayMs: number): void {
    const { wheel } = this.#parts;
    wheel.clear(this.#alarm);
    if (delayMs < Infinity && this.isCurrent)
      this.#alarm = wheel.set(Math.max(0, delayMs), this.proceed.bind(this));
  }

  /**
   * Takes a step at once, if allowed. Without the lease, it tries again after a delay, since no event announces the
   * lease's return.
   */
  proceed(): void {
    if (!this.isCurrent) return;
    if (this.#isStepping) this.wake();
    else if (this.#parts.hasLease(this.call.record)) this.#step();
    else this.wakeIn(RETRY_MS);
  }

  /**
   * Wraps the callback of a wait. `next` gets the result as soon as the conditions of a step hold. If the operation is
   * over by then, `dropped` gets the result instead.
   */
  resumeWith<Value>(next: (value: Value) => void, dropped?: (value: Value) => void): (value: Value) => void {
    return (value) => {
      if (!this.isCurrent) {
        dropped?.(value);
      } else if (this.mayAct()) {
        next(value);
        this.notify();
      } else {
        this.#results.push({ next: next.bind(undefined, value), dropped: () => dropped?.(value) });
        this.wake();
      }
    };
  }

  /** Calls `send` in a turn of the pacer, under the conditions of a step; or else `dropped`, if the operation is over by then. */
  pace(task: Omit<PacedTask, 'run'>, send: () => Turn, dropped?: () => void): void {
    const run = (): Turn => {
      if (this.isCurrent) return this.mayAct() ? send() : 'later';
      dropped?.();
      return 'needless';
    };
    this.#parts.pacer.add({ ...task, run });
  }

  /** Frees the slot; false if the operation has been interrupted before. */
  end(): boolean {
    return this.call.slot.end(this);
  }

  stop(): void {
    const { running, wheel } = this.#parts;
    running?.delete(this);
    wheel.clear(this.#alarm);
    wheel.clear(this.#soon);
    // The `dropped` callbacks are deferred, so that the operation learns of an interruption first.
    for (const { dropped } of this.#results.splice(0)) wheel.set(0, dropped);
  }

  #step(): void {
    this.#isStepping = true;
    try {
      while (this.#results.length > 0 && this.mayAct()) this.#results.shift()?.next();
      if (!this.isCurrent) return;
      if (this.call.phase.name === 'up') this.operation.step?.();
      else this.operation.stepWhileEnding?.();
    } finally {
      this.#isStepping = false;
    }
    this.#followOutbox();
  }

  /** Wakes the operation when the call's outbox has stopped waiting, since the operation may be waiting for that. */
  #followOutbox(): void {
    const { outbox, slot } = this.call;
    if (slot.change !== this || !outbox.isWaiting || this.#awaitsOutbox) return;
    this.#awaitsOutbox = true;
    outbox.add(() => {
      this.#awaitsOutbox = false;
      this.wake();
    });
  }
}
