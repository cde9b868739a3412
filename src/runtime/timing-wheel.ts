import { createHistogram, type RecordableHistogram } from 'node:perf_hooks';
import { US_PER_MS } from '../common/time-units.ts';
import type { Clock } from './clock.ts';

type Callback = (argument: unknown) => void;

/** A timer. Its fields are private to the wheel. */
export interface TimerEntry {
  /** Undefined after the timer has fired or was cleared. */
  callback: Callback | undefined;
  argument: unknown;
  dueTick: number;
  previous: TimerEntry;
  next: TimerEntry;
}

/** Resolution. Timers fire up to two ticks late, never early. */
const TICK_MS = 5;
/** Timers may also be late by this share of their delay, so that long ones share wake-ups. */
const TOLERANCE = 0.005;
const COARSE_MS = 500;
/** One revolution takes 20 s, so most SIP timers are visited only once. */
const SLOTS = 4096;

/** A hashed timing wheel: setting and clearing a timer take constant time. It sleeps until a timer is due. */
export class TimingWheel {
  /** How late the event loop ran due timers, in µs. */
  readonly delays: RecordableHistogram = createHistogram();
  /** Is told how late the wheel wakes up, before its timers run. */
  onLate: (lateMs: number) => void = () => undefined;
  private readonly clock: Clock;
  /** Head of the linked ring of each slot. */
  private readonly slots: TimerEntry[] = Array.from({ length: SLOTS }, newRing);
  private readonly startMs: number;
  /** Last processed tick. */
  private tick = 0;
  private count = 0;
  /** Ticks of the pending wake-ups, the earliest last. A clock cannot cancel them. */
  private readonly wakeTicks: number[] = [];

  constructor(clock: Clock) {
    this.clock = clock;
    this.startMs = clock.nowMs();
  }

  /** Number of pending timers. */
  get size(): number {
    return this.count;
  }

  /** For how long the next wake-up has been due, in ms; negative if it is not. */
  get overdueMs(): number {
    return this.clock.nowMs() - this.startMs - (this.wakeTicks.at(-1) ?? Infinity) * TICK_MS;
  }

  /** Calls `callback` once after `delayMs`. With an `argument`, many timers can share one function instead of keeping a closure each. */
  set(delayMs: number, callback: () => void): TimerEntry;
  set<T>(delayMs: number, callback: (argument: T) => void, argument: T): TimerEntry;
  set(delayMs: number, callback: Callback, argument?: unknown): TimerEntry {
    const elapsedMs = this.clock.nowMs() - this.startMs;
    const nowTick = Math.floor(elapsedMs / TICK_MS);
    if (this.count === 0) this.tick = nowTick;
    const step = 1 + Math.max(0, Math.floor((delayMs * TOLERANCE) / TICK_MS));
    const dueTick = Math.max(Math.ceil((elapsedMs + delayMs) / TICK_MS / step) * step, nowTick + 1);
    const entry = append(this.slotOf(dueTick), callback, argument, dueTick);
    this.count++;
    this.wakeBy(dueTick);
    return entry;
  }

  /**
   * Like `set`, for clean-up that nobody waits for. The timer may be half a second late, so that many timers share a
   * wake-up.
   */
  setCoarse(delayMs: number, callback: () => void): TimerEntry {
    const elapsedMs = this.clock.nowMs() - this.startMs;
    return this.set(Math.ceil((elapsedMs + delayMs) / COARSE_MS) * COARSE_MS - elapsedMs, callback);
  }

  /** Cancels a timer, if there is one. Does nothing if it has fired or was cleared. */
  clear(entry: TimerEntry | undefined): void {
    if (entry?.callback === undefined) return;
    unlink(entry);
    this.count--;
  }

  private slotOf(tick: number): TimerEntry {
    const slot = this.slots[tick % SLOTS];
    if (slot === undefined) throw new RangeError(`no timer can be due at tick ${String(tick)}`);
    return slot;
  }

  /** Makes the wheel wake up at this tick, unless it does by then anyway. */
  private wakeBy(tick: number): void {
    if (tick >= (this.wakeTicks.at(-1) ?? Infinity)) return;
    this.wakeTicks.push(tick);
    const elapsedMs = this.clock.nowMs() - this.startMs;
    this.clock.after(Math.max(1, Math.ceil(tick * TICK_MS - elapsedMs)), () => {
      this.wakeTicks.splice(this.wakeTicks.lastIndexOf(tick), 1);
      this.recordDelay(tick);
      try {
        this.turn();
      } finally {
        this.wakeBy(this.nextTick());
      }
    });
  }

  /** Records how late a wake-up is, as at least 1 µs, since the histogram takes positive integers only. */
  private recordDelay(dueTick: number): void {
    const lateMs = this.clock.nowMs() - this.startMs - dueTick * TICK_MS;
    this.delays.record(Math.max(1, Math.round(lateMs * US_PER_MS)));
    this.onLate(lateMs);
  }

  /** The next tick that has timers, though those of a later revolution count too; infinite without timers. */
  private nextTick(): number {
    if (this.count === 0) return Infinity;
    let tick = this.tick + 1;
    for (let ring = this.slotOf(tick); ring.next === ring; ring = this.slotOf(tick)) tick++;
    return tick;
  }

  private turn(): void {
    const nowTick = Math.floor((this.clock.nowMs() - this.startMs) / TICK_MS);
    // After a long pause, one revolution visits every slot.
    const first = Math.max(this.tick + 1, nowTick - SLOTS + 1);
    for (let tick = first; tick <= nowTick; tick++) {
      this.fireSlot(this.slotOf(tick), nowTick);
      this.tick = tick;
    }
  }

  private fireSlot(ring: TimerEntry, nowTick: number): void {
    if (ring.next === ring) return;
    const due: TimerEntry[] = [];
    for (let entry = ring.next; entry !== ring; entry = entry.next) {
      if (entry.dueTick <= nowTick) due.push(entry);
    }
    for (const entry of due) {
      const { argument, callback } = entry;
      // An earlier callback may have cleared this timer.
      if (callback === undefined) continue;
      unlink(entry);
      this.count--;
      callback(argument);
    }
  }
}

function newRing(): TimerEntry {
  const head = { callback: undefined, argument: undefined, dueTick: 0 } as TimerEntry;
  head.previous = head;
  head.next = head;
  return head;
}

function append(ring: TimerEntry, callback: Callback, argument: unknown, dueTick: number): TimerEntry {
  const entry: TimerEntry = { callback, argument, dueTick, previous: ring.previous, next: ring };
  ring.previous.next = entry;
  ring.previous = entry;
  return entry;
}

function unlink(entry: TimerEntry): void {
  entry.previous.next = entry.next;
  entry.next.previous = entry.previous;
  // Whoever still has the entry must not keep its former neighbours in memory.
  entry.previous = entry;
  entry.next = entry;
  entry.callback = undefined;
  entry.argument = undefined;
}
