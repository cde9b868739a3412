import { expect, test } from '@jest/globals';
import { callersRequest, requestText, TestPod } from '../test-pod.ts';
import { SHARD } from '../fakes.ts';

test('long requests for unknown calls leave room for those of a call that is being taken over', () => {
  const pod = new TestPod();
  const { held } = pod.pod.routing;
  pod.mesh.lose(SHARD, 'dead');
  const subject = `Subject: ${'x'.repeat(16_000)}\r\n$&`;
  for (let count = 0; count < 1_100; count++) {
    const request = requestText('INFO', 'sip:c@203.0.113.1', { toTag: '2', branch: String(count) });
    pod.receive(request.replace('Contact', subject));
  }
  const before = held.size;
  pod.receive(callersRequest({ record: pod.newRecord() }, 'BYE', 200));
  expect(held.size).toBe(before + 1);
});
