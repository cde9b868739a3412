import { expect, test } from '@jest/globals';
import { isNewCall, ONE, ReplacingPod, THREE, TWO, type Behaviour } from './replacing-pod.ts';

const CALLS = 5;

test('the time that a call waits for its turn does not count towards giveUpAfter', () => {
  const pod = new ReplacingPod({ replacement: { giveUpAfter: '1s' } });
  const { config, live } = pod.pod;
  live.replace({ ...config, rehoming: { ...config.rehoming, legsPerSecond: 1 } });
  for (let placed = 0; placed < CALLS; placed++) pod.talk();
  const seen = new Set<string>();
  const answersRetransmissions: Behaviour = (request) => {
    if (!isNewCall(request) || seen.has(request.callId)) return { status: 200 };
    seen.add(request.callId);
    return undefined;
  };
  for (const address of [TWO, THREE]) pod.behaviours.set(address, answersRetransmissions);
  pod.kill(ONE);
  pod.run(10_000);
  expect(pod.reasons).toEqual([]);
  expect(seen.size).toBe(CALLS);
});
