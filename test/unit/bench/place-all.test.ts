import { expect, jest, test } from '@jest/globals';
import { placeAll } from '../../bench/place-all.ts';

test('replaces the calls that were not answered, and says so', async () => {
  const place = jest.fn((count: number) => Promise.resolve(Math.min(count, 90)));
  const report = jest.fn();
  await placeAll(100, place, report);
  expect(place.mock.calls).toEqual([[100], [10]]);
  expect(report.mock.calls).toEqual([['10 of 100 calls were not answered; placing new ones']]);
});

test('fails if calls are still missing after three attempts', async () => {
  const placed = placeAll(100, () => Promise.resolve(30), jest.fn());
  await expect(placed).rejects.toThrow('10 of 100 calls were not answered in 3 attempts');
});
