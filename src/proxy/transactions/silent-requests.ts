import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../runtime/timing-wheel.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Flow } from '../transport/flow.ts';
import type { ClientHandle, ClientRequest } from './handles.ts';
import { isRepeated, isWithoutResponse, type Running } from './running.ts';

const ROUND_MS = 2_000;

/** Learns how the requests of a pod fare, apart from its probes. */
export interface RequestWatcher {
  responded(request: ClientHandle, response: SipMessage, from: Flow | undefined): void;
  /** A request has no response, and may be reported again. `isRepeated`: its transaction still retransmits it. */
  unanswered(request: ClientHandle, isRepeated: boolean): void;
}

/** Tells of requests that get no response, long before they time out. Rounds find them, so that no request needs a further timer. */
export class SilentRequests {
  watcher: RequestWatcher | undefined;
  readonly #listeners: ((flow: Flow) => void)[] = [];
  readonly #probes = new WeakSet<Running>();
  readonly #rounds: RepeatedTask;
  /** The requests that had no response in the last round. */
  #waiting = new WeakSet<Running>();

  constructor(wheel: TimingWheel, clients: Running['table']) {
    this.#rounds = new RepeatedTask(wheel, ROUND_MS, () => {
      const waiting = [...clients.values()].filter(({ handle }) => isWithoutResponse(handle));
      for (const running of waiting) if (this.#waiting.has(running)) this.report(running);
      this.#waiting = new WeakSet(waiting);
      return waiting.length > 0;
    });
  }

  /** Calls `listener` with the flow of each request that is reported as unanswered. */
  onSilence(listener: (flow: Flow) => void): void {
    this.#listeners.push(listener);
  }

  /** A request has been sent. */
  watch(running: Running, { isProbe }: ClientRequest): void {
    if (isProbe) this.#probes.add(running);
    else this.#rounds.wake();
  }

  /** Tells the watcher of a response, unless the request has taken several paths and another host has responded. */
  responded(running: Running, response: SipMessage, from: Flow | undefined): void {
    const handle = running.handle as ClientHandle;
    if (this.#probes.has(running) || (running.walk && from?.address !== handle.flow.address)) return;
    this.watcher?.responded(handle, response, from);
  }

  /** A request is overdue, has been given up, or could not be sent. */
  report(running: Running): void {
    const { handle } = running;
    if (!isWithoutResponse(handle) || this.#probes.has(running)) return;
    for (const listener of this.#listeners) listener(handle.flow);
    this.watcher?.unanswered(handle, isRepeated(running));
  }
}
