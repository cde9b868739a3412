import { describe, expect, it } from '@jest/globals';
import type { Clock } from '../../../src/runtime/clock.ts';
import { TimingWheel, type TimerEntry } from '../../../src/runtime/timing-wheel.ts';
import fc from '../../fast-check.ts';

/** How late a short timer may be: two ticks. */
const LATE_MS = 10;

/** When a timer has fired at the latest. */
function latestMs(delayMs: number): number {
  return delayMs * 1.005 + LATE_MS;
}

/** A clock that moves only by the test. */
class VirtualClock implements Clock {
  now = 1000.25;
  /** Number of timers that the wheel has set. */
  wakes = 0;
  #waiting: { atMs: number; callback: () => void }[] = [];

  nowMs(): number {
    return this.now;
  }

  after(delayMs: number, callback: () => void): void {
    this.#waiting.push({ atMs: this.now + delayMs, callback });
    this.#waiting.sort((one, other) => one.atMs - other.atMs);
  }

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Advances the time step by step. */
  advance(byMs: number): void {
    const untilMs = this.now + byMs;
    for (let next = this.#take(untilMs); next !== undefined; next = this.#take(untilMs)) {
      this.now = Math.max(this.now, next.atMs);
      this.wakes += 1;
      next.callback();
    }
    this.now = untilMs;
  }

  /** Advances the time without running timers, as in a suspended process. */
  sleep(byMs: number): void {
    this.now += byMs;
  }

  #take(untilMs: number): { atMs: number; callback: () => void } | undefined {
    const at = this.#waiting.findIndex(({ atMs }) => atMs <= untilMs);
    return at < 0 ? undefined : this.#waiting.splice(at, 1)[0];
  }
}

function newWheel(): { clock: VirtualClock; wheel: TimingWheel } {
  const clock = new VirtualClock();
  return { clock, wheel: new TimingWheel(clock) };
}

describe('TimingWheel', () => {
  it('lets the coarse timers of a second share three wake-ups, and fires none early or over half a second late', () => {
    const { clock, wheel } = newWheel();
    const waitedMs: number[] = [];
    for (let count = 0; count < 50; count++) {
      const setMs = clock.now;
      wheel.setCoarse(2_000, () => waitedMs.push(clock.now - setMs));
      clock.advance(20);
    }
    const wakesBefore = clock.wakes;
    clock.advance(5_000);
    expect(waitedMs).toHaveLength(50);
    expect(waitedMs.filter((ms) => ms < 2_000 || ms > latestMs(2_500))).toEqual([]);
    expect(clock.wakes - wakesBefore).toBeLessThanOrEqual(3);
  });
  it.each([0, 1, 4.9, 5, 500, 20_480, 32_000, 100_000])(
    'fires a timer of %d ms once and never early',
    (delayMs) => {
      const { clock, wheel } = newWheel();
      const firedMs: number[] = [];
      const setMs = clock.now;
      wheel.set(delayMs, () => firedMs.push(clock.now - setMs));
      clock.advance(200_000);
      expect(firedMs).toHaveLength(1);
      expect(firedMs[0]).toBeGreaterThanOrEqual(delayMs);
      expect(firedMs[0]).toBeLessThanOrEqual(latestMs(delayMs));
      expect(wheel.size).toBe(0);
    },
  );

  it('fires a timer in the past at the next tick', () => {
    const { clock, wheel } = newWheel();
    let fired = false;
    wheel.set(-50, () => (fired = true));
    clock.advance(LATE_MS);
    expect(fired).toBe(true);
  });

  it('does not fire a cleared timer, even if it was cleared twice', () => {
    const { clock, wheel } = newWheel();
    let fired = 0;
    const first = wheel.set(100, () => (fired += 1));
    wheel.set(100, () => (fired += 10));
    wheel.clear(first);
    wheel.clear(first);
    expect(wheel.size).toBe(1);
    clock.advance(200);
    expect(fired).toBe(10);
    wheel.clear(first);
    expect(wheel.size).toBe(0);
  });

  it('lets a callback set and clear timers', () => {
    const { clock, wheel } = newWheel();
    const log: string[] = [];
    const later: TimerEntry[] = [];
    wheel.set(100, () => {
      log.push('first');
      for (const entry of later) wheel.clear(entry);
      wheel.set(0, () => log.push('third'));
    });
    later.push(wheel.set(100, () => log.push('second')));
    clock.advance(100 + 2 * LATE_MS);
    expect(log).toEqual(['first', 'third']);
    expect(wheel.size).toBe(0);
  });

  it('rejects a timer without a time', () => {
    const { wheel } = newWheel();
    expect(() => wheel.set(NaN, () => undefined)).toThrow(RangeError);
    expect(wheel.size).toBe(0);
  });

  it('fires a timer late if the process was suspended', () => {
    const { clock, wheel } = newWheel();
    const log: number[] = [];
    for (const delayMs of [10, 5000, 40_000, 70_000]) wheel.set(delayMs, () => log.push(delayMs));
    clock.sleep(60_000);
    clock.advance(LATE_MS);
    expect(log.sort((a, b) => a - b)).toEqual([10, 5000, 40_000]);
    clock.advance(latestMs(70_000) - 60_000);
    expect(log).toContain(70_000);
  });

  it('fires the other timers if a callback throws', () => {
    const { clock, wheel } = newWheel();
    const log: string[] = [];
    wheel.set(100, () => {
      throw new Error('broken');
    });
    wheel.set(100, () => log.push('same tick'));
    wheel.set(200, () => log.push('later'));
    expect(() => {
      clock.advance(150);
    }).toThrow('broken');
    clock.advance(250);
    expect(log).toEqual(['same tick', 'later']);
    expect(wheel.size).toBe(0);
  });
});

it('TimingWheel does not use the clock without timers', () => {
  const { clock, wheel } = newWheel();
  expect(clock.isWaiting).toBe(false);
  const entry = wheel.set(1000, () => undefined);
  wheel.clear(entry);
  clock.advance(60_000);
  expect(clock.isWaiting).toBe(false);
  expect(clock.wakes).toBeLessThanOrEqual(1);
});

it('TimingWheel wakes up once for long timers that are due at nearly the same time', () => {
  const { clock, wheel } = newWheel();
  for (let timer = 0; timer < 10; timer += 1) {
    wheel.set(32_000, () => undefined);
    clock.advance(10);
  }
  clock.advance(40_000);
  expect(wheel.size).toBe(0);
  expect(clock.wakes).toBeLessThanOrEqual(2);
});

it('TimingWheel wakes up for due timers only', () => {
  const { clock, wheel } = newWheel();
  for (const delayMs of [500, 9_000, 300]) wheel.set(delayMs, () => undefined);
  clock.advance(10_000);
  expect(clock.wakes).toBe(3);
});

it('TimingWheel wakes up once for a timer, however many shorter ones come before it', () => {
  const { clock, wheel } = newWheel();
  wheel.set(5_000, () => undefined);
  for (let timer = 0; timer < 10; timer += 1) {
    wheel.set(50, () => undefined);
    clock.advance(100);
  }
  clock.advance(10_000);
  expect(clock.wakes).toBe(11);
});

it('TimingWheel fires timers on time after a long idle time', () => {
  const { clock, wheel } = newWheel();
  wheel.set(1, () => undefined);
  clock.advance(100);
  clock.sleep(3_600_000);
  let firedMs = 0;
  const setMs = clock.now;
  wheel.set(30, () => (firedMs = clock.now));
  clock.advance(100);
  expect(firedMs - setMs).toBeGreaterThanOrEqual(30);
  expect(firedMs - setMs).toBeLessThanOrEqual(30 + LATE_MS);
});

it('TimingWheel fires any timers on time, except cleared ones', () => {
  const timer = fc.record({ delayMs: fc.nat(60_000), waitMs: fc.nat(50), clearAfterMs: fc.nat(120_000) });
  fc.assert(
    fc.property(fc.array(timer), (timers) => {
      const { clock, wheel } = newWheel();
      const fates = timers.map(({ delayMs, waitMs, clearAfterMs }) => {
        clock.advance(waitMs);
        const firedMs: number[] = [];
        const setMs = clock.now;
        const entry = wheel.set(delayMs, () => firedMs.push(clock.now - setMs));
        wheel.set(clearAfterMs, () => {
          wheel.clear(entry);
        });
        return {
          firedMs,
          isOnTime: () => firedMs.every((ms) => ms >= delayMs && ms <= latestMs(delayMs)),
          isCleared: latestMs(clearAfterMs) < delayMs,
          isFree: clearAfterMs > latestMs(delayMs),
        };
      });
      clock.advance(200_000);
      expect(wheel.size).toBe(0);
      expect(fates.filter(({ firedMs, isCleared }) => isCleared && firedMs.length > 0)).toEqual([]);
      expect(fates.filter(({ firedMs, isFree }) => isFree && firedMs.length !== 1)).toEqual([]);
      expect(fates.every(({ isOnTime }) => isOnTime())).toBe(true);
    }),
    { numRuns: 30 },
  );
});

it('TimingWheel sets, clears and fires a hundred thousand timers quickly', () => {
  const { clock, wheel } = newWheel();
  let fired = 0;
  const startedMs = performance.now();
  const entries = Array.from({ length: 100_000 }, (_, index) =>
    wheel.set(index % 32_000, () => (fired += 1)),
  );
  for (const entry of entries.slice(50_000)) wheel.clear(entry);
  expect(wheel.size).toBe(50_000);
  clock.advance(40_000);
  expect(fired).toBe(50_000);
  // Takes about 60 ms; a list sorted by time would take minutes.
  expect(performance.now() - startedMs).toBeLessThan(30_000);
});

it('passes its argument to the callback of a timer, and then lets go of it', () => {
  const clock = new VirtualClock();
  const wheel = new TimingWheel(clock);
  const fired: string[] = [];
  const record = (name: string): void => {
    fired.push(name);
  };
  const entries = [wheel.set(10, record, 'fired'), wheel.set(10, record, 'cleared')];
  wheel.clear(entries[1]);
  clock.advance(latestMs(10));
  expect(fired).toEqual(['fired']);
  expect(entries.map(({ argument }) => argument)).toEqual([undefined, undefined]);
});
