import { beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Runtime } from '../../../src/proxy/base/runtime.ts';
import { SilenceTimer } from '../../../src/proxy/base/silence-timer.ts';
import { Lag, READS_PER_TURN } from '../../../src/runtime/lag.ts';
import { fakeRuntime, ManualClock } from '../proxy/fakes.ts';

let clock: ManualClock;
let runtime: Runtime;
let done: jest.Mock;

beforeEach(() => {
  clock = new ManualClock();
  runtime = fakeRuntime(clock);
  done = jest.fn();
});

/** Each turn of the event loop finds more in a socket than it reads, and takes 20 ms. */
function readFullSockets(turns: number): void {
  for (let turn = 0; turn < turns; turn++) {
    runtime.lag.noteInput(READS_PER_TURN);
    clock.sleep(20);
    clock.advance(0);
  }
}

function stall(forMs: number): void {
  runtime.wheel.set(0, () => undefined);
  clock.sleep(forMs);
}

describe('a process', () => {
  test('is behind from a stall until it has emptied its sockets', () => {
    stall(1_005);
    expect(runtime.lag.behindMs).toBe(1_000);
    readFullSockets(100);
    expect([runtime.lag.behindMs, runtime.lag.stalledMs]).toEqual([3_000, 1_020]);
    clock.advance(20);
    expect(runtime.lag.behindMs).toBe(0);
  });

  test.each([0, 5, 10, 15])('is behind from a second stall that begins %i ms after the first', (afterMs) => {
    stall(1_005);
    clock.advance(afterMs);
    stall(3_005);
    clock.advance(0);
    readFullSockets(10);
    expect(runtime.lag.behindMs).toBeGreaterThanOrEqual(3_000);
    clock.advance(40);
    expect(runtime.lag.behindMs).toBe(0);
  });

  test.each([
    ['has caught up if it has also waited for input', 1, 1],
    ['is still behind if it has never waited, however fast it is', 0, 0],
  ])('that reads much %s', (_name, idlePerTurnMs, calls) => {
    let idleMs = 0;
    const lag = new Lag(runtime.wheel, runtime.monotonicMs, () => idleMs);
    lag.afterInput(done);
    for (let turn = 0; turn < 10; turn++) {
      lag.noteInput(2 * READS_PER_TURN);
      idleMs += idlePerTurnMs;
      clock.advance(5);
    }
    expect(done).toHaveBeenCalledTimes(calls);
  });

  test('that never finds its sockets empty goes on when it has read more than they hold', () => {
    runtime.lag.afterInput(done);
    readFullSockets(300);
    expect(done).not.toHaveBeenCalled();
    readFullSockets(20);
    expect(done).toHaveBeenCalledTimes(1);
  });
});

describe('the timer for the silence of a peer', () => {
  test('does not count a stall of the pod', () => {
    new SilenceTimer(runtime, 4_000, done);
    stall(3_000);
    clock.advance(3_900);
    expect(done).not.toHaveBeenCalled();
    clock.advance(200);
    expect(done).toHaveBeenCalledTimes(1);
  });

  test('can be stopped by a response that waited in a socket when it was due', () => {
    const timer = new SilenceTimer(runtime, 100, done);
    readFullSockets(100);
    timer.stop();
    clock.advance(1_000);
    expect(done).not.toHaveBeenCalled();
  });

  test('expires at last in a pod that does nothing but stall', () => {
    new SilenceTimer(runtime, 4_000, done);
    for (let second = 0; second < 25; second++) {
      stall(1_000);
      clock.advance(20);
    }
    expect(done).toHaveBeenCalledTimes(1);
  });
});
