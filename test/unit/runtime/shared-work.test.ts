import { expect, test } from '@jest/globals';
import { sharedWork } from '../../../src/runtime/shared-work.ts';

test('all who ask together share one run, and those who ask later get a new one', async () => {
  let runs = 0;
  const ask = sharedWork(() => Promise.resolve(++runs), 1);
  expect(await Promise.all([ask(), ask(), ask()])).toEqual([1, 1, 1]);
  expect(await Promise.all([ask(), ask()])).toEqual([2, 2]);
});

test('no run begins during the pause', async () => {
  let runs = 0;
  const ask = sharedWork(() => Promise.resolve(++runs), 3_600_000);
  await ask();
  void ask();
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect(runs).toBe(1);
});

test('a run that fails does not affect the next one', async () => {
  let runs = 0;
  const ask = sharedWork(
    () => (++runs === 1 ? Promise.reject(new Error('failed')) : Promise.resolve(runs)),
    1,
  );
  await expect(ask()).rejects.toThrow('failed');
  expect(await ask()).toBe(2);
});
