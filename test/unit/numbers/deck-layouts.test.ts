import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { readTable } from '../../../src/numbers/read-table.ts';
import { sourceOf } from '../../../src/schema/routing/number-settings.ts';
import { decksOf } from './decks.ts';

const sample = (name: string): string => readFileSync(`test/unit/numbers/decks/${name}.csv`, 'utf8');

describe('rates that depend on the caller', () => {
  test.each([
    ['lists', '+351921234567', '81312345678', 0.31],
    ['lists', '+351961234567', '', 0.31],
    ['lists', '+351921234567', '4930123456', 0.032],
    ['lists', '+351921234567', '12125550100', 0.044],
    ['lists', '+351921234567', '18765550100', 0.29],
    ['lists', '+351301234567', '81312345678', 0.061],
    ['origins', '+351211234567', '81312345678', 0.072],
    ['origins', '+351211234567', '33123456789', 0.009],
    ['origins', '+351211234567', '351221234567', 0.004],
    ['origins', '+3511820', '', 0.95],
    ['origins', '+35118201', '', 0.072],
    ['origins', '+14165551212', '', 0.8],
    ['origins', '+14165561212', '', 0.006],
  ])('in the deck %s, a call to %s from "%s" costs %d', async (name, number, caller, rate) => {
    const { find, problems } = await decksOf({ a: sample(name) });
    expect([problems, find(number, caller)]).toEqual([[], `a ${rate}`]);
  });

  test('only they need the format with callers', async () => {
    const plain = 'prefix,rate,status,origination prefixes\n"49, 43",0.1,New,\n44,n/a,odd,ALL';
    expect((await decksOf({ a: plain })).format).toBe(3);
    expect((await decksOf({ a: plain, b: sample('lists') })).format).toBe(4);
  });
});

describe('a list of prefixes', () => {
  test.each([', ', ',', '; ', '|', '\n', ',\r\n'])('may be long, and separated by %j', async (separator) => {
    const codes = Array.from({ length: 2_000 }, (_, at) => 4_915_000 + at).join(separator);
    const { find, problems, warnings } = await decksOf({ a: `prefix,rate\n"${codes}",0.1` });
    expect([...problems, ...warnings]).toEqual([]);
    expect(['+49150001', '+49169991', '+49170001'].map((each) => find(each))).toEqual(['a 0.1', 'a 0.1', '']);
  });

  test.each([
    ['9370, 71, 72', '71 may not be one whole prefix'],
    ['1809; 829', '829 may not be one whole prefix'],
    ['61 38,39', 'has decimal places'],
    ['4915; 4.9E+5', 'has lost digits'],
    ['1XXX200;'.repeat(30), 'has more than 20000 prefixes'],
  ])('is refused if it is %s', async (cell, why) => {
    expect((await decksOf({ a: `prefix,rate\n"${cell}",0.1\n44,0.1` })).problems).toEqual([
      expect.stringContaining(why),
    ]);
  });

  test('is told from grouped digits for each deck alone', async () => {
    const { find, warnings } = await decksOf({ a: 'prefix,rate\n"4,915",0.1', b: 'prefix,rate\n4915,0.2' });
    expect([find('+4915123456'), warnings]).toEqual(['a 0.1, b 0.2', []]);
  });

  test('that is ambiguous loads however often it repeats a code', async () => {
    const rows = Array.from({ length: 100 }, (_, at) => `44/${300 + at},0.2`).join('\n');
    const { find, problems } = await decksOf({ a: `prefix,rate\n44,0.1\n${rows}` });
    expect([problems, find('+44207123456')]).toEqual([[], 'a 0.1']);
  });
});

describe('named columns', () => {
  const columns = { prefix: 2, rate: 3, firstDay: 4, ignore: [1] };

  test.each([
    ['no header', sample('no-header')],
    ['a title', `Rates of 2024,,,\nDate:,2024-03-01,,\n\n${sample('no-header')}`],
    ['a header', `País,Indicativo,Preço,Início\n${sample('no-header')}`],
    ['tabs and decimal commas', sample('no-header').replaceAll(',', '\t').replaceAll('.', ',')],
  ])('are found by position in a file with %s', async (_, a) => {
    const { find, problems, warnings } = await decksOf({ a }, { columns });
    expect([...problems, ...warnings]).toEqual([]);
    expect(['+254201234567', '+254711234567', '+9779751234567'].map((each) => find(each))).toEqual([
      'a 0.141',
      'a 0.187',
      'a 0.133',
    ]);
  });

  test('do not take a decimal comma for the delimiter', async () => {
    const { find } = await decksOf({ a: '49;0,12\n44;0,15' }, { columns: { prefix: 1, rate: 2 } });
    expect(find('+4930123456')).toBe('a 0.12');
  });

  test('do not take a damaged first row for a header', async () => {
    const { problems } = await decksOf({ a: `X,2.5E+11,0.1,\n${sample('no-header')}` }, { columns });
    expect(problems).toEqual([expect.stringMatching(/^a:1: .* has lost digits/)]);
  });

  test('replace the columns with the usual headers', async () => {
    const a = 'Code,Indicativo,Rate,Peak Rate,Status\nDE,49,0.1,0.2,blocked';
    const { find, warnings } = await decksOf(
      { a },
      { columns: { prefix: 'indicativo', rate: 'Peak rate', ignore: ['Status', 'Rate', 1] } },
    );
    expect([find('+4930123456'), warnings]).toEqual(['a 0.2', []]);
  });

  test.each([
    [undefined, 'name the columns in the setting columns'],
    [{ prefix: 'Dial' }, 'expects prefix in column "Dial"'],
    [{ prefix: 2, rate: 9 }, 'rate in column 9'],
  ])('that are missing are a problem: %j', async (given, why) => {
    expect((await decksOf({ a: sample('no-header') }, { columns: given })).problems).toEqual([
      expect.stringContaining(why),
    ]);
  });

  test('work for a table of numbers, in which a named term counts without an order', async () => {
    const bytes = Buffer.from('pbx;100;nein\npbx;101;ja');
    const { table } = await readTable([{ name: 'n', bytes, columns: { target: 1, number: 2, blocked: 3 } }]);
    expect(['100', '1001', '101'].map((each) => table.find(each)?.target)).toEqual([
      'pbx',
      undefined,
      undefined,
    ]);
  });

  test('make another table of the same file, whatever their order in the config', () => {
    const [plain, one, same, other] = [
      undefined,
      { prefix: 1, rate: 2 },
      { rate: 2, prefix: 1 },
      { prefix: 1, rate: 3 },
    ].map((given) => sourceOf({ decks: [{ file: 'a.csv', target: 'a', columns: given }] }));
    expect([plain, same]).toEqual(['a.csv of a', one]);
    expect(new Set([plain, one, other]).size).toBe(3);
  });
});

describe('a deck of North America', () => {
  test.each([
    ['NPANXX,Rate\n201555,0.002', {}],
    ['NPA-NXX,Rate\n1201555,0.002', {}],
    ['Prefix,Rate\n201555,0.002', { countryCode: 1 }],
  ])('takes calls to New Jersey, and none to Egypt: %j', async (a, settings) => {
    const { find, warnings } = await decksOf({ a }, settings);
    expect([find('+12015550123'), find('+201555012345'), warnings]).toEqual(['a 0.002', '', []]);
  });

  test('is refused if nothing says whether it is one', async () => {
    const a = 'Prefix,Rate\n201555,0.002';
    expect((await decksOf({ a })).problems).toEqual([expect.stringContaining('set countryCode')]);
    expect((await decksOf({ a }, {}, true)).problems).toEqual([]);
  });

  test('has its dates read in the order that a later row shows, unless rows disagree', async () => {
    const text = 'prefix,rate,effective date\n1,0.1,12/1/2020\n1,0.2,6/1/2020\n44,0.3,12/25/2020';
    const { find, problems } = await decksOf({
      a: text,
      b: text.replace('12/25', '25/12').replace('6/1', '1/6'),
    });
    expect([problems, find('+12015550123')]).toEqual([[], 'a 0.1, b 0.2']);
    expect((await decksOf({ a: `${text}\n33,0.3,25/12/2020` })).problems[0]).toContain('two dates');
  });
});
