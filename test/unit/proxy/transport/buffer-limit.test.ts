import { beforeEach, expect, jest, test } from '@jest/globals';
import { BufferLimit } from '../../../../src/proxy/transport/buffer-limit.ts';

let limit: BufferLimit;
let reported: string[];

beforeEach(() => {
  reported = [];
  limit = new BufferLimit(100, (address) => reported.push(address));
});

function watch(
  address: string,
  bufferedBytes: number,
  isInUse = false,
): { bufferedBytes: number; close: () => void } {
  const connection = { bufferedBytes, close: jest.fn() };
  limit.watch(connection, { address, isInUse });
  return connection;
}

test('the read that exceeds the limit closes the connection that holds most, even one without traffic', () => {
  const silent = watch('silent', 80);
  expect(reported).toEqual([]);
  watch('active', 30);
  expect(reported).toEqual(['silent']);
  expect(silent.close).toHaveBeenCalledTimes(1);
});

test('connections that have closed, or whose data has left, do not count', () => {
  limit.forget(watch('closed', 90));
  watch('drained', 90).bufferedBytes = 0;
  watch('active', 60);
  expect(reported).toEqual([]);
});

test('a connection that is in use outlives smaller ones that are not', () => {
  watch('trunk', 60, true);
  watch('one', 25);
  watch('two', 20);
  expect(reported).toEqual(['one', 'two']);
});
