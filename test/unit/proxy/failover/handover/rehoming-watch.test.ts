import { expect, test } from '@jest/globals';
import { RehomingWatch } from '../../../../../src/proxy/failover/handover/rehoming-watch.ts';

test('after a shard has come back, answers to earlier questions do not count', () => {
  const questions: ((isNeeded: boolean) => void)[] = [];
  const watch = new RehomingWatch({ askIfNeeded: (use) => questions.push(use) }, () => 0);
  watch.poll();
  questions[0]?.(false);
  expect(watch.poll()).toBe(true);
  watch.reset();
  questions[0]?.(false);
  expect(watch.poll()).toBe(false);
  questions[1]?.(false);
  expect(watch.poll()).toBe(true);
});
