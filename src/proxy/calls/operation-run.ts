import type { DialogRecord } from '../../dialog/record.ts';
import type { TimerEntry, TimingWheel } from '../../runtime/timing-wheel.ts';
import type { Call } from './call.ts';
import type { Occupant, Operation } from './operation-slot.ts';
import { RETRY_MS, type PacedTask, type Pacer, type Turn } from './pacer.ts';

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

  /** Whether a step could run now. It is for what cannot wait for one, such as a retransmission. */
  mayAct(): boolean {
    return this.isCurrent && this.call.phase.name === 'up' && this.#parts.hasLease(this.call.record);
  }

  /** What a step does to the call needs no further step. */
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

  /** Asks for a step after this time, even if nothing happens. That replaces the time of the last call. */
  wakeIn(delayMs: number): void {
    const { wheel } = this.#parts;
    wheel.clear(this.#alarm);
    if (delayMs < Infinity && this.isCurrent)
      this.#alarm = wheel.set(Math.max(0, delayMs), this.proceed.bind(this));
  }

  /** Takes a step at once, if it may. Nothing announces the return of a lease, so without one it looks again. */
  proceed(): void {
    if (!this.isCurrent) return;
    if (this.#isStepping) this.wake();
    else if (this.#parts.hasLease(this.call.record)) this.#step();
    else this.wakeIn(RETRY_MS);
  }

  /** Returns the callback for a wait. `next` gets its result under the conditions of a step, or else `dropped`, if the operation is over. */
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
    // The operation learns of an interruption first.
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

  /** The end of a wait in the outbox is an event, too. */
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
