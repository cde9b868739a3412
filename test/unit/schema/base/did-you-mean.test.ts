import { expect, test } from '@jest/globals';
import { didYouMean } from '../../../../src/schema/base/did-you-mean.ts';

test.each([
  ['listner', 'listeners'],
  ['LISTENERS', 'listeners'],
  ['route', 'routes'],
  ['htpt', undefined],
  ['colour', undefined],
])('the suggestion for %s is %s', (name, meant) => {
  expect(didYouMean(name, ['listeners', 'routes', 'log'])).toBe(meant);
});

test('the most similar candidate is suggested', () => {
  expect(didYouMean('t3', ['sip', 't1x', 't2'])).toBe('t2');
});
