/**
 * The queue of the requests that a pod passes on to the endpoint of one leg. It keeps their order when the path to that endpoint changes.
 *
 * - Requests along one path cannot overtake each other, so none waits for the response to the one before.
 * - A request waits while an earlier one has no response and is on another path, or lies at a stalled pod. Later ones wait behind it.
 * - The wait has a limit, since an endpoint may ignore a request. The limit on the transactions of a call bounds the length of the queue.
 *
 * Example: a DTMF digit goes to pod B, which has the phone's flow, and B stalls. The phone then sends a request to this pod, which gives the
 * leg another flow. The next digit waits until the first one is answered, or has taken the new flow, too.
 */
import type { Leg } from '../../dialog/record/record.ts';
import type { TimerEntry, TimingWheel } from '../../runtime/timing-wheel.ts';
import type { Flow } from '../transport/flow.ts';
import { pathKey } from '../transport/path.ts';
import { isWithoutResponse, type Running } from './running.ts';

/** How long a request waits at most, in ms. By then, an earlier request has left a stalled pod or a silent connection. */
const LONGEST_WAIT_MS = 12_000;

interface Queue {
  /** The requests without a response, oldest first. */
  readonly sent: Set<Running>;
  /** The newest request in `sent`, if it is known. It is the last to leave a path. */
  newest: Running | undefined;
  readonly waiting: Set<{ readonly flow: Flow; readonly send: () => void }>;
  limit: TimerEntry | undefined;
}

export interface LegQueuesParts {
  readonly isStalled: (pod: string) => boolean;
  readonly pod: string;
}

export class LegQueues {
  readonly #wheel: TimingWheel;
  readonly #parts: LegQueuesParts;
  /** A leg has a queue only while a request that may change its path has no response. */
  readonly #queues = new Map<Leg, Queue>();

  constructor(wheel: TimingWheel, parts: LegQueuesParts) {
    this.#wheel = wheel;
    this.#parts = parts;
  }

  /** Calls `send` as soon as a request along this flow overtakes no other: as a rule at once. */
  inTurn(leg: Leg, flow: Flow, send: () => void): void {
    const queue = this.#queues.get(leg);
    if (!queue || (queue.waiting.size === 0 && this.#mayFollow(queue, flow))) {
      send();
      return;
    }
    queue.waiting.add({ flow, send });
    this.#limit(leg, queue);
  }

  /** A request has been sent. */
  add(leg: Leg, running: Running): void {
    const queue = this.#queues.get(leg) ?? {
      sent: new Set(),
      newest: undefined,
      waiting: new Set(),
      limit: undefined,
    };
    running.leg = leg;
    queue.sent.add(running);
    queue.newest = running;
    this.#queues.set(leg, queue);
  }

  /** The earlier requests of the same leg that have no response. */
  before(running: Running): Running[] {
    const sent = [...((running.leg && this.#queues.get(running.leg))?.sent ?? [])];
    return sent.slice(0, Math.max(0, sent.indexOf(running)));
  }

  /** Sends the waiting requests that may go now, after an earlier one has got a response, ended, or taken another path. */
  review(leg: Leg, running: Running): void {
    const queue = this.#queues.get(leg);
    if (!queue) return;
    if (running.isOver || !isWithoutResponse(running.handle)) {
      running.leg = undefined;
      queue.sent.delete(running);
      if (queue.newest === running) queue.newest = undefined;
    }
    this.#release(leg, queue);
  }

  #release(leg: Leg, queue: Queue): void {
    for (const request of queue.waiting) {
      if (!this.#mayFollow(queue, request.flow)) return;
      queue.waiting.delete(request);
      request.send();
    }
    this.#wheel.clear(queue.limit);
    queue.limit = undefined;
    if (queue.sent.size === 0 && this.#queues.get(leg) === queue) this.#queues.delete(leg);
  }

  #limit(leg: Leg, queue: Queue): void {
    queue.limit ??= this.#wheel.set(LONGEST_WAIT_MS, () => {
      const waiting = [...queue.waiting];
      this.#queues.delete(leg);
      for (const { send } of waiting) send();
    });
  }

  #mayFollow(queue: Queue, flow: Flow): boolean {
    const { isStalled, pod } = this.#parts;
    const earlier = (queue.newest ??= [...queue.sent].at(-1));
    if (!earlier) return true;
    if (flow.via !== undefined && isStalled(flow.via)) return false;
    const paths = earlier.walk?.inUse ?? [earlier.handle.flow];
    return paths.some((each) => pathKey(each, pod) === pathKey(flow, pod));
  }
}
