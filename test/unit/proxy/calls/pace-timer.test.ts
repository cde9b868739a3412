import { beforeEach, expect, test } from '@jest/globals';
import { PaceTimer } from '../../../../src/proxy/calls/pace-timer.ts';
import { Pacing } from '../../../../src/rehome/index.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

const LEGS = 200;
const SEND_MS = 0.1;
const DATAGRAMS_PER_TURN = 32;

let clock: ManualClock;
let started: number;

beforeEach(() => {
  clock = new ManualClock();
  const pacing = new Pacing(
    { legsPerSecond: 10_000, perPeer: { legsPerSecond: 10_000, maxInFlight: LEGS } },
    0,
  );
  const peer = { address: '192.0.2.1', port: 5060 };
  for (let id = 0; id < LEGS; id++)
    pacing.queue({ id: String(id), leg: 0, peer, notBeforeMs: 0, dueAtMs: 0 });
  started = 0;
  new PaceTimer(fakeRuntime(clock), pacing, () => {
    started++;
    clock.sleep(SEND_MS);
  }).update();
});

test('re-homing gets a longer turn when other work keeps the event loop busy', () => {
  clock.sleep(50);
  clock.advance(0);
  expect(started * SEND_MS).toBeCloseTo(10, 0);
});

test('a turn of the event loop starts no more legs than the next one can read responses for', () => {
  while (started === 0) clock.advance(1);
  expect(started).toBeLessThanOrEqual(DATAGRAMS_PER_TURN);
  clock.advance(100);
  expect(started).toBe(LEGS);
});
