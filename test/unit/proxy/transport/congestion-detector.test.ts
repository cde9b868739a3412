import { beforeEach, expect, test } from '@jest/globals';
import {
  CongestionDetector,
  DATAGRAMS_PER_MARKER,
  EPISODE_GAP_MS,
  TARGET_DELAY_MS,
  MAX_DELAY_MS,
  ONSET_MS,
} from '../../../../src/proxy/transport/congestion-detector.ts';
import { ManualClock } from '../fakes.ts';

const LATE_MS = MAX_DELAY_MS + 50;

let clock: ManualClock;
let detector: CongestionDetector;
let markers: string[];
let idleMs: number;

beforeEach(() => {
  clock = new ManualClock();
  markers = [];
  idleMs = 0;
  detector = new CongestionDetector({ nowMs: () => clock.nowMs(), idleMs: () => idleMs }, (marker) =>
    markers.push(marker),
  );
});

/** Receives datagrams until a marker is sent, and returns it. */
function nextMarker(): string {
  for (let index = 0; index < DATAGRAMS_PER_MARKER; index++) detector.consumes('OPTIONS');
  return markers.at(-1) ?? '';
}

/** For `durationMs`, each marker arrives after `delayMs`. With `losesSome`, every second one never arrives. */
function run(durationMs: number, delayMs: number, losesSome = false): void {
  for (let passedMs = 0; passedMs < durationMs; passedMs += delayMs) {
    if (losesSome) nextMarker();
    const marker = nextMarker();
    clock.advance(delayMs);
    detector.consumes(marker);
  }
}

test('only its own markers are consumed', () => {
  const other = new CongestionDetector(clock, () => undefined);
  const marker = nextMarker();
  expect(markers).toHaveLength(1);
  expect([detector.consumes(marker), detector.consumes('OPTIONS'), other.consumes(marker)]).toEqual([
    true,
    false,
    false,
  ]);
});

test('a socket whose markers arrive in time is not congested', () => {
  run(3 * ONSET_MS, MAX_DELAY_MS);
  expect(detector.isCongested).toBe(false);
});

test('markers must be late for some time', () => {
  run(ONSET_MS, LATE_MS);
  expect(detector.isCongested).toBe(false);
  run(LATE_MS, LATE_MS);
  expect(detector.isCongested).toBe(true);
});

test('lost markers count like late ones', () => {
  run(2 * ONSET_MS, 10, true);
  expect(detector.isCongested).toBe(true);
});

test('short pauses that lose markers are no congestion while the pod waits for input between them', () => {
  for (let pause = 0; pause < 40; pause++) {
    run(10, 10, true);
    expect(detector.isCongested).toBe(false);
    clock.advance(EPISODE_GAP_MS / 2);
    idleMs += EPISODE_GAP_MS / 4;
  }
  run(2 * ONSET_MS, 10, true);
  expect(detector.isCongested).toBe(true);
});

test('a pod that is congested stays so when its refusals leave it some time', () => {
  run(2 * ONSET_MS, LATE_MS);
  idleMs += ONSET_MS;
  run(LATE_MS, LATE_MS);
  expect(detector.isCongested).toBe(true);
});

test('a pause of the process is no congestion', () => {
  run(3 * 5000, 5000);
  expect(detector.isCongested).toBe(false);
});

test('a socket that gets none of its markers is not congested', () => {
  for (let index = 0; index < 100; index++) {
    nextMarker();
    clock.advance(LATE_MS);
  }
  expect(detector.isCongested).toBe(false);
});

test('once congested, a socket has to keep its queue short, until the episode is over', () => {
  run(2 * ONSET_MS, LATE_MS);
  const states = [MAX_DELAY_MS, TARGET_DELAY_MS, MAX_DELAY_MS].map((delayMs) => {
    run(delayMs, delayMs);
    return detector.isCongested;
  });
  expect(states).toEqual([true, false, true]);
  clock.advance(EPISODE_GAP_MS + 1);
  expect(detector.isCongested).toBe(false);
  run(LATE_MS, LATE_MS);
  expect(detector.isCongested).toBe(false);
});

test('a socket that is too full for any further marker is congested', () => {
  run(LATE_MS, LATE_MS);
  for (let index = 0; index < 20; index++) {
    nextMarker();
    clock.advance(LATE_MS);
  }
  expect(detector.isCongested).toBe(true);
});
