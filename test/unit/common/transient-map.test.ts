import { expect, test } from '@jest/globals';
import { TransientMap } from '../../../src/common/transient-map.ts';

test('a transient map has the last value of a key until that is deleted', () => {
  const map = new TransientMap<number[]>();
  map.set('a', [1]);
  map.set('a', [2]);
  map.delete('unknown');
  expect([map.size, map.get('a')]).toEqual([1, [2]]);
  map.delete('a');
  expect([map.size, map.get('a')]).toEqual([0, undefined]);
});

test('an iteration skips values that are deleted meanwhile, and includes new ones', () => {
  const map = new TransientMap<string[]>();
  for (const key of ['a', 'b', 'c']) map.set(key, [key]);
  const values = map.values();
  expect(values.next().value).toEqual(['a']);
  map.delete('b');
  map.set('d', ['d']);
  expect([...values]).toEqual([['c'], ['d']]);
});
