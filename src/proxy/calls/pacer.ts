import type { DialogRecord, LegIndex, PeerAddress } from '../../dialog/record/record.ts';
import { Pacing, type Paced } from '../../policy/rehoming/index.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { LiveConfig } from '../base/live-config.ts';
import { reportFailure, type Runtime } from '../base/runtime.ts';
import type { Backlog } from '../transport/backlog.ts';
import { BOTH_LEGS } from './call.ts';

/**
 * Number of legs that start in one turn of the event loop, at most. A turn reads 32 datagrams from each socket, and legs use two sockets as a
 * rule. If it sent more requests, responses would pile up until their requests are retransmitted. A higher limit saves no
 * measurable CPU time.
 */
const LEGS_PER_TURN = 64;
/** How long the pacer may spend on starting legs in one turn of the event loop, in ms. */
const TURN_MS = 10;
/** Number of legs that start between two looks at the clock. */
const LEGS_PER_STEP = 8;
/** While the pod has a backlog, legs start only this often, in ms: the requests of endpoints need the CPU time more urgently. */
const BEHIND_MS = 250;

/** How soon a task that cannot run yet gets another turn, in ms. */
export const RETRY_MS = 100;

/** From the most urgent to the least. */
const PRIORITIES = [
  /** A caller waits: for a callee that has to ring again, or for a new server. */
  'call',
  'rehome',
  'hangUp',
  /** Legs that were asked before, and subscriptions. */
  'retry',
  /** Whether an endpoint still knows its call. */
  'check',
] as const;
/** More than any time in ms. */
const RANKS_PER_PRIORITY = 2 ** 48;

/** What became of a task in its turn: its requests were sent, it needs none, or it gets another turn. */
export type Turn = 'sent' | 'needless' | 'later';

/** A task that sends requests of the pod's own, one to each of its peers. */
export interface PacedTask extends Pick<Paced, 'peers'>, Partial<Pick<Paced, 'isCounted'>> {
  readonly priority: (typeof PRIORITIES)[number];
  /** Within a priority, the task with the earliest wall-clock time goes first. By default, tasks keep their order. */
  readonly dueAtMs?: number;
  readonly run: () => Turn;
}

export interface PacerParts {
  readonly backlog: Backlog;
  readonly live: LiveConfig;
}

/** Gives all requests that the pod sends by itself their turns, within the limits of `rehoming`. */
export class Pacer {
  readonly #runtime: Runtime;
  readonly #backlog: Backlog;
  readonly #pacing: Pacing<Paced & Pick<PacedTask, 'run'>>;
  #timer: TimerEntry | undefined;
  /** When the timer is due; Infinity if it is not set. */
  #atMs = Infinity;
  #startedAtMs = -Infinity;
  #added = 0;

  constructor(runtime: Runtime, { backlog, live }: PacerParts) {
    this.#runtime = runtime;
    this.#backlog = backlog;
    this.#pacing = new Pacing(live.current.rehoming, runtime.monotonicMs());
    live.onChange(['rehoming'], ({ rehoming }) => {
      this.#pacing.adjust(rehoming, runtime.monotonicMs());
      this.#update();
    });
  }

  add({ dueAtMs = this.#added++, isCounted = false, peers, priority, run }: PacedTask): void {
    const rank =
      PRIORITIES.indexOf(priority) * RANKS_PER_PRIORITY + Math.min(dueAtMs, RANKS_PER_PRIORITY - 1);
    this.#pacing.queue({ isCounted, peers, rank, run });
    this.#update();
  }

  /**
   * Frees a peer's place in the limit on open requests, when a request of a task that `isCounted` has its response or
   * was given up.
   */
  release(peer: PeerAddress): void {
    this.#pacing.release(peer);
    this.#update();
  }

  #update(): void {
    const { monotonicMs, wheel } = this.#runtime;
    const nowMs = monotonicMs();
    const atMs = this.#pacing.nextTakeMs(nowMs);
    if (atMs >= this.#atMs) return;
    wheel.clear(this.#timer);
    this.#atMs = atMs;
    this.#timer = wheel.set(atMs - nowMs, () => {
      this.#runDue();
      this.#atMs = Infinity;
      this.#update();
    });
  }

  /**
   * Runs the tasks that are due, up to the limits of one turn. The rest follows after sockets and other timers were
   * served.
   */
  #runDue(): void {
    const { monotonicMs } = this.#runtime;
    if (!this.#backlog.isEmpty && monotonicMs() - this.#startedAtMs < BEHIND_MS) return;
    this.#startedAtMs = monotonicMs();
    const endsAtMs = this.#startedAtMs + TURN_MS;
    for (let started = 0; started < LEGS_PER_TURN && monotonicMs() < endsAtMs;) {
      const tasks = this.#pacing.take(monotonicMs(), LEGS_PER_STEP);
      if (tasks.length === 0) return;
      for (const task of tasks) if (this.#run(task) === 'sent') started += task.peers.length;
    }
  }

  /** Runs one task. An exception is reported instead of thrown, so that the other tasks still run. */
  #run(task: Paced & Pick<PacedTask, 'run'>): Turn {
    let turn: Turn = 'needless';
    try {
      turn = task.run();
    } catch (error) {
      reportFailure(this.#runtime, 'UNCAUGHT', error);
    }
    if (turn !== 'sent') this.#pacing.giveBack(task);
    if (turn === 'later')
      this.#runtime.wheel.set(RETRY_MS, () => {
        this.#pacing.queue(task);
        this.#update();
      });
    return turn;
  }
}

/** The addresses of the endpoints of these legs. */
export function peersOf({ legs }: DialogRecord, only: readonly LegIndex[] = BOTH_LEGS): PeerAddress[] {
  return only.map((leg) => legs[leg].peer);
}
