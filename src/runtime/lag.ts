// Node tells a process neither when a message arrived, nor how many wait in a socket. `Lag` infers both from late timers, and from the number
// of messages that a turn of the event loop reads.
//
// Invariants:
//
// 1. The process is behind from the moment that a late timer was due, until it has found its sockets empty.
// 2. `afterInput` runs a function only when all that was in the sockets has been read, and has left the backlog. Under a flood, that is
//    after `SOCKET_CAPACITY` messages. New requests may still wait for their admission.
// 3. `stalledMs` counts each moment of a stall once, however many timers report it.
//
// Example: a pod sends a request with a limit of 2 s, and is then stopped for 3 s. The response arrives after 10 ms. When the pod runs again,
// the timer may fire before the socket is read. Its handler waits with `afterInput`, by when the response has ended the transaction.
import type { TimingWheel } from './timing-wheel.ts';

/** A timer that runs later than this shows that the process has fallen behind, in ms. */
const LATE_MS = 50;
/**
 * A timer that is this late, in ms, counts towards `busyMs`. Even with a full socket, timers can be only this late,
 * since each turn of the event loop reads only a small part of it.
 */
const BUSY_MS = 20;
/** A delay of this length is a stall, in ms. A CPU limit stops a process for less, in each period of 100 ms. */
const STALL_MS = 250;
/** Node reads up to this many datagrams from a socket in one turn of the event loop. After fewer, the socket was empty. */
export const READS_PER_TURN = 32;
/**
 * The sockets count as empty after this many quiet steps in a row. One step may pass without a turn of the event loop.
 */
const QUIET_STEPS = 2;
/** More messages than the sockets hold. A process that never finds them empty has read by then what was in them before. */
const SOCKET_CAPACITY = 10_000;
/** A socket holds at least this many datagrams, even with the default buffer of Linux. */
const SMALL_SOCKET = 64;

/** A time in which the process did not run. */
export interface Stall {
  readonly fromMs: number;
  readonly untilMs: number;
}

interface Waiter {
  readonly run: () => void;
  readonly untilMessages: number;
  quietSteps: number;
}

/** Tracks how far the process is behind its input, so that it does not take its own delay for the silence of others. */
export class Lag {
  /** Runs a function once the messages that have been read are handled. Set by whoever queues them. */
  afterQueued = (run: () => void): void => {
    run();
  };
  readonly #wheel: TimingWheel;
  readonly #nowMs: () => number;
  readonly #idleMs: () => number;
  #waiters: Waiter[] = [];
  #messages = 0;
  /** Whether the sockets were found empty since the last step. */
  #wereEmpty = false;
  /** Since when the process is behind; Infinity if it is not. */
  #sinceMs = Infinity;
  /** Like `#sinceMs`, but timers that are only `BUSY_MS` late count, too. */
  #busySinceMs = Infinity;
  #stalledMs = 0;
  #lastStall: Stall | undefined;
  #lastOverflow: Stall | undefined;

  /** `idleMs`: how long the event loop has waited for input so far. It waits only when all sockets are empty. */
  constructor(wheel: TimingWheel, nowMs: () => number, idleMs: () => number = () => 0) {
    this.#idleMs = idleMs;
    this.#wheel = wheel;
    this.#nowMs = nowMs;
    wheel.onLate = this.#noteDelay.bind(this);
  }

  /** For how long the process is known to have been behind: a message that it reads now may have waited at least that long. */
  get behindMs(): number {
    this.#noteDelay(this.#wheel.overdueMs);
    return Math.max(0, this.#nowMs() - this.#sinceMs);
  }

  /** For how long a message that is read now may have waited, by a cautious estimate that is meant for billing. */
  get busyMs(): number {
    return Math.max(this.behindMs, this.#nowMs() - this.#busySinceMs);
  }

  get lastStall(): Stall | undefined {
    this.#noteDelay(this.#wheel.overdueMs);
    return this.#lastStall;
  }

  /** The last stall after which so many messages were waiting that a socket may have dropped others. */
  get lastOverflow(): Stall | undefined {
    return this.#lastOverflow;
  }

  /** The sum of all stalls so far. */
  get stalledMs(): number {
    return this.#stalledMs;
  }

  /** How many messages were read so far. */
  get messages(): number {
    return this.#messages;
  }

  /** To be called for the messages that are read from sockets. */
  noteInput(messages = 1): void {
    this.#messages += messages;
  }

  /**
   * Notes that all that was in the sockets at `atMs` has been read. The idle time cannot show this for a process that
   * fills its spare time with other work, and so never waits for input.
   */
  noteEmptySockets(atMs: number): void {
    this.#sinceMs = Math.max(this.#sinceMs, atMs);
    this.#busySinceMs = Math.max(this.#busySinceMs, atMs);
    this.#wereEmpty = true;
  }

  /** Runs a function once the process has handled all that is in its sockets now. */
  afterInput(run: () => void): void {
    this.#afterReading(this.afterQueued.bind(undefined, run));
  }

  #afterReading(run: () => void): void {
    if (this.#waiters.length === 0) this.#stepLater();
    this.#waiters.push({ run, untilMessages: this.#messages + SOCKET_CAPACITY, quietSteps: 0 });
  }

  #noteDelay(lateMs: number): void {
    if (lateMs < BUSY_MS) return;
    const nowMs = this.#nowMs();
    if (lateMs < LATE_MS) {
      if (this.#busySinceMs === Infinity) this.#getBusy(nowMs - lateMs);
      return;
    }
    if (lateMs >= STALL_MS) {
      // Several timers may report the same stall.
      const { fromMs = nowMs, untilMs = -Infinity } = this.#lastStall ?? {};
      const isSame = nowMs - lateMs <= untilMs;
      this.#stalledMs += Math.min(lateMs, nowMs - untilMs);
      this.#lastStall = { fromMs: Math.min(nowMs - lateMs, isSame ? fromMs : Infinity), untilMs: nowMs };
    }
    if (this.#sinceMs === Infinity) this.#fallBehind(nowMs - lateMs);
  }

  #getBusy(sinceMs: number): void {
    this.#busySinceMs = sinceMs;
    this.#afterReading(() => (this.#busySinceMs = Infinity));
  }

  #fallBehind(sinceMs: number): void {
    const [startMs, messages] = [this.#nowMs(), this.#messages];
    this.#sinceMs = sinceMs;
    this.#afterReading(() => {
      const stall = this.#lastStall;
      if (stall && stall.untilMs > sinceMs && this.#messages - messages >= SMALL_SOCKET)
        this.#lastOverflow = stall;
      // Another stall may have filled the sockets since they were found empty.
      if (stall && stall.untilMs - startMs >= STALL_MS) this.#fallBehind(Math.max(stall.fromMs, startMs));
      else this.#sinceMs = Infinity;
    });
  }

  #stepLater(): void {
    this.#wereEmpty = false;
    this.#wheel.set(0, this.#step, { idleMs: this.#idleMs(), messages: this.#messages });
  }

  readonly #step = (last: { idleMs: number; messages: number }): void => {
    const isQuiet =
      this.#wereEmpty || this.#messages - last.messages < READS_PER_TURN || this.#idleMs() > last.idleMs;
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const waiter of waiters) {
      waiter.quietSteps = isQuiet ? waiter.quietSteps + 1 : 0;
      const isDue = waiter.quietSteps >= QUIET_STEPS || this.#messages >= waiter.untilMessages;
      // Each has a timer of its own, so that an error in one does not lose the others.
      if (isDue) this.#wheel.set(0, waiter.run);
      else this.#waiters.push(waiter);
    }
    if (this.#waiters.length > 0) this.#stepLater();
  };
}
