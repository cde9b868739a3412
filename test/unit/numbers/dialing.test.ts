import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';
import { e164Of, inFormat } from '../../../src/numbers/dialing.ts';
import { DocumentPosition } from '../../../src/schema/base/document-position.ts';
import { dialing } from '../../../src/schema/routing/dialing-settings.ts';

const require = createRequire(import.meta.url);
const { getCountries, getExampleNumber } = require('libphonenumber-js/min');
const examples = require('libphonenumber-js/mobile/examples');

test('each country of the library can be configured, and its example is read and written as the library does', () => {
  const wrong = getCountries().filter((country) => {
    const example = getExampleNumber(country, examples);
    const national = example.formatNational().replace(/\D/g, '');
    const settings = dialing.schema.read({ country }, new DocumentPosition());
    const dialled = [national, inFormat(example.number, 'International', settings)].filter(
      ({ length }) => length >= 7,
    );
    return (
      inFormat(example.number, 'National', settings) !== national ||
      dialled.some((each) => e164Of(each, settings) !== example.number)
    );
  });
  // In Hong Kong, 008 chooses a carrier. Kiribati has a trunk prefix that the library does not write.
  expect(wrong).toEqual(['HK', 'KI']);
});

test.each([
  ['DE', undefined, '1234567', undefined],
  ['DE', '030', '1234567', '+49301234567'],
  ['DE', '6221', '543210', '+496221543210'],
  ['DE', '6221', '116117', undefined],
  ['DE', '30', '442079460000', undefined],
  ['DE', '30', '0301234567#12', '+49301234567#12'],
  ['US', undefined, '5550100', undefined],
  ['US', '212', '3105555', '+12123105555'],
  ['US', '212', '8765550100', '+18765550100'],
  ['IT', undefined, '3931234567', '+393931234567'],
  ['RU', undefined, '8121234567', '+78121234567'],
  ['RU', undefined, '8104930123456', '+4930123456'],
  ['AR', '11', '1523456789', '+5491123456789'],
  ['BR', '11', '961234567', '+5511961234567'],
  ['BR', '11', '0152123456789', '+552123456789'],
])('in %s with area code %s, %s is %s', (country, areaCode, number, e164) => {
  expect(e164Of(number, { country, areaCode })).toBe(e164);
});

test('a carrier may leave out the plus', () => {
  const read = ['442079460000', '030123456', '112'].map((each) =>
    e164Of(each, { country: 'DE', international: true }),
  );
  expect(read).toEqual(['+442079460000', '+4930123456', undefined]);
});
