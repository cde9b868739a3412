import { beforeEach, expect, jest, test } from '@jest/globals';
import { sampleWithOpenInvite } from '../../../dialog/sample-record.ts';
import { ALICE, BOB, TestPod } from '../../test-pod.ts';

const INTENTS = ['rehome', 'refresh', 'change', 'replacement', 'rescue', 'stranded', 'handover', 'merge'];

let pod: TestPod;
let call;
const allowed = () => INTENTS.filter((intent) => call.isFreeFor(intent));

function begin(kind, intent = 'change') {
  return pod.pod.operations.begin(call, intent, { kind, interrupt: jest.fn() });
}

beforeEach(() => {
  pod = new TestPod();
  call = pod.addCall();
});

test('a quiet call is free for everything', () => {
  expect(allowed()).toEqual(INTENTS);
});

test('an open offer holds up what can wait', () => {
  call.record.open = sampleWithOpenInvite().open;
  expect(allowed()).toEqual(['rehome', 'rescue', 'stranded', 'merge']);
});

test('a brief change yields to the replacement of a lost server', () => {
  const move = begin('brief');
  expect(allowed()).toEqual(['rehome', 'rescue']);
  const rescue = begin('switching', 'rescue');
  expect(move.operation.interrupt).toHaveBeenCalledTimes(1);
  expect([move.end(), call.slot.current, allowed()]).toEqual([false, rescue.operation, ['rehome']]);
});

test('an operation that has not waited is an error', () => {
  begin('switching');
  expect(() => begin('brief')).toThrow('brief begins during switching');
});

test('an endpoint that refuses its offer holds up others only while it is asked', () => {
  pod.pod.rehoming.reoffer(call, [0, 1]);
  pod.clock.advance(10);
  expect(allowed()).toEqual(['rehome', 'rescue']);
  for (const address of [ALICE, BOB]) pod.answer(pod.sentTo(address, 'INVITE')[0], 488);
  expect([call.slot.offers.isDue(0), allowed()]).toEqual([true, INTENTS]);
});

test.each([
  ['ends', () => pod.pod.closer.close(call, 'bye')],
  ['goes to another pod', () => pod.pod.formerCalls.add(call.record.shard, [call], 0)],
  ['gets the record of another pod', () => pod.pod.writer.adopt(call, { ...call.record })],
])('nothing goes on in a call that %s', (_, leave) => {
  pod.pod.rehoming.reoffer(call, [0, 1]);
  const { operation } = begin('switching');
  leave();
  pod.clock.advance(1_000);
  expect(operation.interrupt).toHaveBeenCalledTimes(1);
  expect([call.slot.current, pod.sent]).toEqual([undefined, []]);
});
