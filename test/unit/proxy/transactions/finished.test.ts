import { expect, test } from '@jest/globals';
import { FinishedTransactions } from '../../../../src/proxy/transactions/finished.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';

test('a finished transaction counts for the pod and its call until its first end, even if it is added again', () => {
  const clock = new ManualClock();
  const finished = new FinishedTransactions(fakeRuntime(clock));
  const account = { bytes: 0 };
  finished.add('a', { account, bytes: 300 }, 1_010);
  finished.add('a', { account, bytes: 500 }, 5_000);
  clock.advance(1_009);
  expect([finished.get('a')?.bytes, finished.bytes, account.bytes]).toEqual([300, 300, 300]);
  clock.advance(60);
  expect([finished.get('a'), finished.bytes, account.bytes]).toEqual([undefined, 0, 0]);
});

test('finished transactions that end at about the same time share a timer', () => {
  const clock = new ManualClock();
  const runtime = fakeRuntime(clock);
  const finished = new FinishedTransactions(runtime);
  for (const untilMs of [1_001, 1_050, 1_051])
    finished.add(String(untilMs), { account: undefined, bytes: 1 }, untilMs);
  expect(runtime.wheel.size).toBe(2);
  clock.advance(1_070);
  expect(finished.size).toBe(1);
});
