import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';
import { COUNTRIES } from '../../../src/common/countries.ts';
import { planOf } from '../../../src/numbers/numbering-plan.ts';

const { getCountries } = createRequire(import.meta.url)('libphonenumber-js/min');

test('the countries have the codes and prefixes of their numbering plans', () => {
  const prefixesOf = ({ code, exit, trunk }) => [code, exit, trunk];
  expect(Object.fromEntries([...COUNTRIES].map(([name, country]) => [name, prefixesOf(country)]))).toEqual(
    Object.fromEntries(getCountries().map((name) => [name, prefixesOf(planOf(name))])),
  );
});
