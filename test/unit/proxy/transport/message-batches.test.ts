import { beforeEach, expect, test } from '@jest/globals';
import { BURST, MessageBatches, MAX_BATCH } from '../../../../src/proxy/transport/message-batches.ts';
import { ManualClock } from '../fakes.ts';

const DELAY_MS = 8;
const FLOW = { listener: 'public', transport: 'UDP', address: '192.0.2.1', port: 5060 } as const;

let clock: ManualClock;
let batches: MessageBatches;
let added: number;
/** The number of each message that was passed on, and how long it had waited. */
let passed: { number: number; waitedMs: number }[];

function open(delayMs: number): void {
  batches = new MessageBatches(clock, delayMs, (text) => {
    const [number = 0, atMs = 0] = text.split(' ').map(Number);
    passed.push({ number, waitedMs: clock.nowMs() - atMs });
  });
}

function add(count: number, gapMs: number): void {
  for (let index = 0; index < count; index++) {
    batches.add(`${String(added++)} ${String(clock.nowMs())}`, FLOW);
    clock.advance(gapMs);
  }
}

function longestWaitMs(): number {
  return Math.max(...passed.map(({ waitedMs }) => waitedMs));
}

beforeEach(() => {
  clock = new ManualClock();
  added = 0;
  passed = [];
  open(DELAY_MS);
});

test('a pod that receives 500 messages a second, or a short burst, delays none', () => {
  add(1000, 2);
  add(BURST, 0);
  expect([passed.length, longestWaitMs()]).toEqual([added, 0]);
});

test('a busy pod passes on all messages in their order, each within the delay', () => {
  add(1000, 0.25);
  clock.advance(DELAY_MS);
  expect(passed.map(({ number }) => number)).toEqual(Array.from({ length: added }, (_, number) => number));
  expect(longestWaitMs()).toBe(DELAY_MS);
});

test('a full batch does not wait, so a flood takes no more memory than that', () => {
  add(BURST + MAX_BATCH - 1, 0);
  expect(passed).toHaveLength(BURST);
  add(1, 0);
  expect(passed).toHaveLength(added);
});

test('a pod delays nothing soon after a flood has ended, however long that was', () => {
  add(10_000, 0);
  clock.advance(100);
  passed = [];
  add(1, 0);
  expect(passed).toEqual([{ number: 10_000, waitedMs: 0 }]);
});

test('a message does not overtake those that wait when the pod stops being busy', () => {
  add(BURST + 1, 0);
  clock.sleep(100);
  add(1, 0);
  expect(passed.slice(BURST).map(({ number }) => number)).toEqual([BURST, BURST + 1]);
});

test('a delay of 0 turns batches off', () => {
  open(0);
  add(100, 0);
  expect(passed).toHaveLength(100);
});
