import { expect, test } from '@jest/globals';
import { Pacer } from '../../../../src/proxy/calls/pacer.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

const LEGS = 200;
/** What Node reads from two sockets in a turn of the event loop. */
const DATAGRAMS_PER_TURN = 64;

const peers = [{ address: '192.0.2.1', port: 5060 }];

function newPacer(clock: ManualClock, legsPerSecond: number, isEmpty = true): Pacer {
  const rehoming = { legsPerSecond: 10_000, perPeer: { legsPerSecond, maxInFlight: LEGS } };
  return new Pacer(fakeRuntime(clock), {
    backlog: { isEmpty },
    live: { current: { rehoming }, onChange: () => undefined },
  });
}

/** Queues legs that take this long each, and returns how many start in the first turn, which is `lateMs` late, and in a second. */
function start(sendMs: number, lateMs: number, isEmpty = true): { first: number; all: number } {
  const clock = new ManualClock();
  const pacer = newPacer(clock, 10_000, isEmpty);
  let started = 0;
  const run = () => {
    started++;
    clock.sleep(sendMs);
    return 'sent';
  };
  for (let id = 0; id < LEGS; id++) pacer.add({ priority: 'rehome', peers, run });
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

test('all kinds of request share the rate of a peer, the most urgent first', () => {
  const clock = new ManualClock();
  const pacer = newPacer(clock, 1);
  const sent = [];
  for (const priority of ['check', 'hangUp', 'retry', 'call', 'rehome'])
    pacer.add({ priority, peers, run: () => sent.push(priority) && 'sent' });
  clock.advance(1_500);
  expect(sent).toEqual(['call', 'rehome']);
  clock.advance(3_000);
  expect(sent.slice(2)).toEqual(['hangUp', 'retry', 'check']);
});

test('a task that cannot run yet, needs nothing or fails leaves its turn to the next one', () => {
  const clock = new ManualClock();
  const pacer = newPacer(clock, 1);
  const fail = () => {
    throw new Error('a bug');
  };
  let isSent = false;
  for (const run of [() => 'later', () => 'needless', fail]) pacer.add({ priority: 'call', peers, run });
  const run = () => {
    isSent = true;
    return 'sent';
  };
  pacer.add({ priority: 'check', peers, run });
  clock.advance(50);
  expect(isSent).toBe(true);
});
