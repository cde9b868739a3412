import { beforeEach, expect, test } from '@jest/globals';
import {
  LoadControl,
  MAX_QUEUED_BYTES,
  TARGET_MS,
  type Lane,
  type Queued,
} from '../../../../../src/proxy/b2bua/admission/load-control.ts';
import type { Stall } from '../../../../../src/runtime/lag.ts';

/** Requests a second, by a name that begins with their lane. Those of `phones` each have a source of their own. */
type Offered = Record<`${Lane} ${string}`, number>;

let control: LoadControl<Queued & { name: string }>;
let nowMs: number;
let pause: Stall | undefined;

beforeEach(() => {
  control = new LoadControl();
  nowMs = 0;
  pause = undefined;
});

function add(name: string, bytes = 1_000): void {
  const source = name.endsWith('phones') ? String(nowMs) : name;
  control.add({ name, source, lane: name.split(' ')[0] as Lane, bytes, readMs: nowMs });
}

/** How many events of this rate fall into the current millisecond. */
function due(perSecond: number): number {
  return Math.floor(((nowMs + 1) * perSecond) / 1_000) - Math.floor((nowMs * perSecond) / 1_000);
}

/** Runs a pod that has time for `capacity` requests a second. */
function run(seconds: number, capacity: number, offered: Offered) {
  const seen = { taken: {}, refused: 0, longestMs: 0 };
  for (const untilMs = nowMs + 1_000 * seconds; nowMs < untilMs; nowMs++) {
    for (const [name, rate] of Object.entries(offered))
      for (let left = due(rate); left > 0; left--) add(name);
    if (control.size > 0) control.review(nowMs, pause);
    while (control.shed(nowMs)) seen.refused++;
    for (let left = Math.min(control.size, due(capacity)); left > 0; left--) {
      const { name, readMs } = control.next();
      seen.taken[name] = (seen.taken[name] ?? 0) + 1;
      seen.longestMs = Math.max(seen.longestMs, nowMs - readMs);
    }
  }
  return seen;
}

test.each([40, 1_000])(
  'a pod with time for %i calls a second takes as many of a surge, and all calls after it',
  (capacity) => {
    run(5, capacity, { 'call trunk': 4 * capacity });
    const surge = run(10, capacity, { 'call trunk': 4 * capacity });
    expect(surge.taken).toEqual({ 'call trunk': 10 * capacity });
    expect(surge.longestMs).toBeLessThan(1.2 * TARGET_MS);
    expect(run(10, capacity, { 'call trunk': capacity / 2 }).refused).toBe(0);
  },
);

test('calls wait for a wave of BYEs to pass if the surge has ended, but not while it lasts', () => {
  run(10, 100, { 'call trunk': 400 });
  const lasting = run(0.75, 0, { 'call trunk': 400 });
  expect(control.size).toBeLessThan(10);
  expect(lasting.refused).toBeGreaterThan(290);
  run(5, 100, { 'call trunk': 400 });
  run(0.25, 100, { 'call trunk': 20 });
  expect(run(1, 0, { 'call trunk': 20 }).refused).toBe(0);
});

test('the oldest call makes room for a new call, unless it may have been retransmitted', () => {
  run(5, 40, { 'call trunk': 160 });
  const refusedAfter = (waitMs) => {
    nowMs += waitMs;
    add('call trunk');
    return nowMs - control.shed(nowMs).readMs;
  };
  add('call trunk');
  while (control.shed(nowMs));
  expect(refusedAfter(100)).toBeGreaterThanOrEqual(100);
  expect(refusedAfter(500)).toBe(0);
});

test('a burst is not refused while its queue shrinks, even after an overload', () => {
  run(5, 40, { 'call trunk': 160 });
  run(3, 40, {});
  for (let count = 0; count < 200; count++) add('call trunk');
  expect(run(15, 40, { 'call trunk': 20 }).refused).toBe(0);
});

test('a second surge within a minute is cut off sooner than the first', () => {
  expect(run(5, 40, { 'call trunk': 80 }).longestMs).toBeGreaterThan(2_000);
  run(10, 40, {});
  expect(run(5, 40, { 'call trunk': 80 }).longestMs).toBeLessThan(1_200);
});

test('a pod that has paused gets time to catch up with its existing calls', () => {
  pause = { fromMs: -3_000, untilMs: 0 };
  for (let count = 0; count < 60; count++) add('call trunk');
  expect(run(3, 0, { 'call trunk': 20 }).refused).toBe(0);
  expect(run(10, 40, { 'call trunk': 20 }).refused).toBe(0);
});

test('a few calls a second are not refused when something else delays the pod', () => {
  expect(run(4, 0, { 'call trunk': 3 }).refused).toBe(0);
});

test.each([
  ['a loud source leaves a quiet one its calls', { 'call loud': 400, 'call watched': 10 }],
  ['phones that all register leave a trunk its calls', { 'other phones': 400, 'call watched': 10 }],
  ['a surge of calls leaves room for registrations', { 'call phones': 400, 'other watched': 10 }],
  ['the first lane gets more than an even share', { 'call phones': 400, 'first watched': 35 }],
  ['phones with calls register before the others', { 'other phones': 400, 'awaited watched': 35 }],
  ['phones with calls leave the first lane its calls', { 'awaited phones': 400, 'first watched': 35 }],
])('%s', (_name, offered: Offered) => {
  const [, [name, rate]] = Object.entries(offered);
  run(5, 40, offered);
  expect(run(10, 40, offered).taken[name]).toBe(10 * rate);
});

test('a flood in the first lane is refused, too', () => {
  run(10, 40, { 'first trunk': 400 });
  expect(run(5, 40, { 'first trunk': 400 }).longestMs).toBeLessThan(2_500);
});

test('requests beyond the memory of the queue are refused at once', () => {
  for (let count = 0; count < 9; count++) add('call trunk', MAX_QUEUED_BYTES / 8);
  expect(run(0.001, 0, {}).refused).toBeGreaterThan(0);
  expect(control.isFull).toBe(false);
});
