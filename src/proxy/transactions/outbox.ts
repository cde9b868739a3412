import { reportFailure, type Runtime } from '../base/runtime.ts';

/** How many messages of one call wait before further ones are dropped. */
const MAX_WAITING = 64;

/** A place in the queue. `run` is undefined until what it waits for has happened. */
interface Step {
  run: (() => void) | undefined;
}

/**
 * The queue through which the messages of one call leave in order. One that waits, be it for a copy, a relay, a next hop or other pods,
 * holds up all later ones. What a step adds while it runs takes the place of that step, so a message may wait for several things in turn.
 */
export class Outbox {
  readonly #runtime: Runtime;
  #steps: Step[] | undefined;

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Whether a step that is added now has to wait. */
  get isWaiting(): boolean {
    return this.#steps !== undefined;
  }

  /** Runs a step in its turn: as a rule at once. */
  add(run: () => void): void {
    if (this.#steps) this.#steps.push({ run });
    else run();
  }

  /** Like `add`, for a message of which an endpoint can send any number. False if it is dropped, because too many wait. */
  admit(run: () => void): boolean {
    const hasRoom = (this.#steps?.length ?? 0) < MAX_WAITING;
    if (hasRoom) this.add(run);
    else this.#runtime.metrics.drops.inc({ reason: 'waiting_limit' });
    return hasRoom;
  }

  /** Starts `wait`, and runs a step in its turn with the result. `wait` must call `done` once, within a bounded time. */
  after<Result = void>(wait: (done: (result: Result) => void) => void, run: (result: Result) => void): void {
    const step: Step = { run: undefined };
    wait((result) => {
      step.run = run.bind(undefined, result);
      if (this.#steps?.[0] === step) this.#drain();
    });
    if (step.run && !this.#steps) step.run();
    else (this.#steps ??= []).push(step);
  }

  #drain(): void {
    for (let run = this.#steps?.[0]?.run; run; run = this.#steps?.[0]?.run) {
      const later = this.#steps?.slice(1) ?? [];
      this.#runFirst(run);
      if (later.length > 0) (this.#steps ??= []).push(...later);
    }
  }

  /** Runs the first step on an empty queue, so that what it adds comes first. Its error does not stop the later steps. */
  #runFirst(run: () => void): void {
    this.#steps = undefined;
    try {
      run();
    } catch (error) {
      reportFailure(this.#runtime, 'MESSAGE_FAILED', error);
    }
  }
}
