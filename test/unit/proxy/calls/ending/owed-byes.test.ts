import { expect, test } from '@jest/globals';
import { MEMORY_SHARES } from '../../../../../src/runtime/memory-shares.ts';
import { BOB, TestPod } from '../../test-pod.ts';

test('a BYE beyond the share of memory is sent but not kept, until an earlier one is answered', async () => {
  const pod = new TestPod();
  const isKept = (): boolean => {
    const record = pod.newRecord();
    let isSettled = false;
    record.legs[0].userAgent = 'x'.repeat(0.4 * MEMORY_SHARES.owedByes);
    pod.pod.legService.hangUp(record, 1, { settled: () => (isSettled = true) });
    return !isSettled;
  };
  expect([isKept(), isKept(), isKept()]).toEqual([true, true, false]);
  expect(pod.sentTo(BOB, 'BYE')).toHaveLength(3);
  expect(await pod.metric('rehome_drops_total{reason="waiting_limit"}')).toBe(1);
  pod.answer(pod.sentTo(BOB, 'BYE')[0], 200);
  expect(isKept()).toBe(true);
});
