import { beforeEach, expect, test } from '@jest/globals';
import type { Call } from '../../../../../src/proxy/calls/call.ts';
import { TestPod } from '../../test-pod.ts';

const FORMER = 'former';

let pod: TestPod;
let calls: Call[];

beforeEach(() => {
  pod = new TestPod();
  calls = Array.from({ length: 1200 }, () => pod.addCall({ formerShards: [FORMER] }));
  for (const call of calls) pod.pod.moved.arrived(call);
  pod.mesh.owners.set(FORMER, 'b');
  pod.pod.moved.ownerChanged(FORMER);
});

function told(): number {
  return pod.mesh.sent.filter(({ message }) => message.kind === 'moved').length;
}

test('the new owner of a shard is told of the calls that have left it in several steps', () => {
  expect(told()).toBe(500);
  pod.clock.advance(1000);
  expect(told()).toBe(1200);
});

test('it is not told of a call that has gone before its turn', () => {
  for (const call of calls.slice(-100)) pod.pod.calls.end(call);
  pod.clock.advance(1000);
  expect(told()).toBe(1100);
});
