import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { Flow } from '../transport/flow.ts';
import type { ClientRequest } from './handles.ts';
import { isWithoutResponse, type Running } from './running.ts';

const ROUND_MS = 2_000;

/** Tells of requests that get no response, long before they time out. Rounds find them, so that no request needs a further timer. */
export class SilentRequests {
  readonly #trials = new WeakSet<Running>();
  readonly #rounds: RepeatedTask;
  #listener: ((flow: Flow) => void) | undefined;
  /** Those without a response in the last round. */
  #waiting = new WeakSet<Running>();

  constructor(wheel: TimingWheel, clients: Running['table']) {
    this.#rounds = new RepeatedTask(wheel, ROUND_MS, () => {
      const waiting = [...clients.values()].filter(({ handle }) => isWithoutResponse(handle));
      for (const running of waiting) if (this.#waiting.has(running)) this.report(running);
      this.#waiting = new WeakSet(waiting);
      return waiting.length > 0;
    });
  }

  /** Sets the function that gets the flow of each such request, perhaps several times. */
  follow(listener: (flow: Flow) => void): void {
    this.#listener = listener;
  }

  /** A request has been sent. */
  watch(running: Running, { isTrial }: ClientRequest): void {
    if (isTrial) this.#trials.add(running);
    else this.#rounds.wake();
  }

  /** A request is overdue, has been given up, or could not be sent. */
  report(running: Running): void {
    const { handle } = running;
    if (isWithoutResponse(handle) && !this.#trials.has(running)) this.#listener?.(handle.flow);
  }
}
