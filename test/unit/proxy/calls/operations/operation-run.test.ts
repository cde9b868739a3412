import { beforeEach, expect, jest, test } from '@jest/globals';
import { TestPod } from '../../test-pod.ts';

let pod: TestPod;
let call;
let run;
let step;

beforeEach(() => {
  pod = new TestPod();
  call = pod.addCall();
  step = jest.fn();
  run = pod.pod.operations.begin(call, 'change', { kind: 'lasting', step, stepWhileEnding: jest.fn() });
  pod.clock.advance(10);
  step.mockClear();
});

function stepsAfter(ms: number): number {
  pod.clock.advance(ms);
  return step.mock.calls.length;
}

test('an operation gets no step while nothing happens, not even for its own changes', () => {
  step.mockImplementation(() => pod.pod.writer.save(call));
  run.wake();
  expect(stepsAfter(10_000)).toBe(1);
});

test.each([
  ['a change of the record', () => pod.pod.writer.save(call)],
  ['a message of an endpoint', () => call.noteHeard(0)],
  ['the time that it has asked for', () => run.wakeIn(50)],
])('an operation gets a step after %s', (_, cause) => {
  cause();
  expect(stepsAfter(100)).toBe(1);
});

test('an operation gets another step when the outbox has stopped waiting', () => {
  let release;
  call.outbox.after((done) => (release = done), jest.fn());
  run.wake();
  expect(stepsAfter(1_000)).toBe(1);
  release();
  expect(stepsAfter(10)).toBe(2);
});

test('steps, results and paced requests wait for the lease', () => {
  const [next, send] = [jest.fn(), jest.fn(() => 'sent')];
  pod.mesh.hasLease = false;
  run.resumeWith(next)('result');
  run.pace({ priority: 'call', peers: [call.record.legs[0].peer] }, send);
  expect([stepsAfter(5_000), next.mock.calls, send.mock.calls]).toEqual([0, [], []]);
  pod.mesh.hasLease = true;
  expect([stepsAfter(200), next.mock.calls, send.mock.calls]).toEqual([1, [['result']], [[]]]);
});

test('what waits is dropped when the call ends', () => {
  const [next, dropped] = [jest.fn(), jest.fn()];
  pod.mesh.hasLease = false;
  run.resumeWith(next, dropped)('result');
  run.pace({ priority: 'call', peers: [call.record.legs[0].peer] }, next, dropped);
  pod.pod.closer.forget(call);
  pod.mesh.hasLease = true;
  expect([stepsAfter(1_000), next.mock.calls.length, dropped.mock.calls.length]).toEqual([0, 0, 2]);
});

test('a call whose BYE is under way gets the other kind of step', () => {
  pod.pod.closer.beginEnd(call);
  expect([stepsAfter(100), run.operation.stepWhileEnding.mock.calls.length]).toEqual([0, 1]);
});
