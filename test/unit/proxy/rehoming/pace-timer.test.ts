import { expect, test } from '@jest/globals';
import { PaceTimer } from '../../../../src/proxy/rehoming/pace-timer.ts';
import { Pacing } from '../../../../src/rehoming/index.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

const LEGS = 200;
/** What Node reads from two sockets in a turn of the event loop. */
const DATAGRAMS_PER_TURN = 64;

/** Queues legs that take this long each, and returns how many start in the first turn, which is `lateMs` late, and in a second. */
function start(sendMs: number, lateMs: number, isEmpty = true): { first: number; all: number } {
  const clock = new ManualClock();
  const pacing = new Pacing(
    { legsPerSecond: 10_000, perPeer: { legsPerSecond: 10_000, maxInFlight: LEGS } },
    0,
  );
  const peer = { address: '192.0.2.1', port: 5060 };
  for (let id = 0; id < LEGS; id++)
    pacing.queue({ id: String(id), leg: 0, peer, notBeforeMs: 0, dueAtMs: 0 });
  let started = 0;
  new PaceTimer(fakeRuntime(clock), { backlog: { isEmpty }, pacing }, () => {
    started++;
    clock.sleep(sendMs);
  }).update();
  clock.sleep(lateMs);
  clock.advance(0);
  const first = started;
  clock.advance(1000);
  return { first, all: started };
}

test('a turn starts no more legs than the next one can read responses for, however late it is', () => {
  expect(start(0.01, 100)).toEqual({ first: DATAGRAMS_PER_TURN, all: LEGS });
});

test('a turn on a slow machine ends after 10 ms', () => {
  expect(start(0.625, 100)).toEqual({ first: 16, all: LEGS });
});

test('a pod with a backlog starts legs four times a second', () => {
  expect(start(0.625, 100, false)).toEqual({ first: 16, all: 16 + 4 * 16 });
});
