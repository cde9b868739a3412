import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { BufferLimit, CHECK_MS } from '../../../../src/proxy/transport/buffer-limit.ts';

let limit: BufferLimit;
let reported: string[];

beforeEach(() => {
  jest.useFakeTimers();
  reported = [];
  limit = new BufferLimit(100, (address) => reported.push(address));
});

afterEach(() => {
  jest.useRealTimers();
});

function watch(address: string, bufferedBytes: number): { bufferedBytes: number; close: () => void } {
  const connection = { bufferedBytes, close: jest.fn() };
  limit.watch(connection, address);
  return connection;
}

test('a connection counts for as long as it holds anything, even without traffic', () => {
  const silent = watch('silent', 80);
  jest.advanceTimersByTime(10 * CHECK_MS);
  expect(reported).toEqual([]);
  watch('active', 30);
  jest.advanceTimersByTime(CHECK_MS);
  expect(reported).toEqual(['silent']);
  expect(silent.close).toHaveBeenCalledTimes(1);
});

test('the checks pause while all connections are empty or closed', () => {
  watch('empty', 0);
  limit.forget(watch('closed', 200));
  jest.advanceTimersByTime(CHECK_MS);
  expect(jest.getTimerCount()).toBe(0);
  watch('full', 200);
  jest.advanceTimersByTime(CHECK_MS);
  expect(reported).toEqual(['full']);
});
