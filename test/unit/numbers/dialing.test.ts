import { createRequire } from 'node:module';
import { expect, test } from '@jest/globals';
import { possibleE164sOf } from '../../../src/numbers/carrier-variants.ts';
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
  ['US', undefined, '190055501234', '+190055501234'],
  ['US', '212', '442079460000', undefined],
  ['RU', undefined, '880912345678', '+780912345678'],
  ['AD', undefined, '912345', '+376912345'],
  ['FO', undefined, '901123', '+298901123'],
  ['FO', undefined, '116111', undefined],
  ['NC', undefined, '366711', '+687366711'],
  ['LI', undefined, '9002222', '+4239002222'],
  ['LU', undefined, '200100', undefined],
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

test.each([
  ['US', '90055501234', ['+190055501234']],
  ['ES', '8061234567', ['+348061234567']],
  ['IT', '89912345678', ['+3989912345678']],
  ['CN', '16812345', ['+8616812345']],
  ['DE', '+4409091234567', ['+449091234567']],
  ['US', '+119005550123', ['+19005550123']],
  ['DE', '9001234567', ['+499001234567']],
  ['DE', '90012345', []],
  ['DE', '030123456', []],
  ['LU', '9001', []],
])('in %s, a lenient carrier may take %s for %j', (country, digits, numbers) => {
  expect(possibleE164sOf(digits, { country })).toEqual(numbers);
});

test('no country reads an emergency number, a service or a short extension as a public number', () => {
  const short = ['112', '911', '999', '000', '110', '15', '200', '11833', '116117', '118118'];
  const isRead = (country: string, number: string): boolean =>
    e164Of(number, { country }) !== undefined || possibleE164sOf(number, { country }).length > 0;
  expect(getCountries().flatMap((country) => short.filter(isRead.bind(undefined, country)))).toEqual([]);
});
