import { expect, test } from '@jest/globals';
import { decksOf } from './decks.ts';
import { linesOf, warningsOf } from './tables.ts';

const LISTS = [
  ...[',', ' ', '/', ' / ', '.', "'", '\n', '\t', '\u{a0}'].map((separator) =>
    ['448', '447'].join(separator),
  ),
  '447-448-449',
  '4917 4915 4916',
  '+447 448',
];
const LISTS_OF_DECKS = [
  '353,420',
  '44,353',
  '44/353',
  '4420 3531',
  '353 420 421',
  '447 4420',
  '0151 0160',
  '4915 4916..4919',
];

test.each([
  ...['Prefix', 'Codes', 'Dial code', 'Destination'].flatMap((name) => LISTS.map((cell) => [name, cell])),
  ...LISTS_OF_DECKS.map((cell) => ['Codes', cell]),
  ...['447 448*', '448/447*', '447\n448*'].flatMap((cell) => [
    ['number', cell],
    ['pattern', cell],
  ]),
])('in the column %s, the list %j is refused', async (name, cell) => {
  expect(await linesOf(`${name},target\n+4*,a\n"${cell}",b`)).toEqual([
    '2 +4* a',
    expect.stringMatching(/^n.csv:3: .* may be one entry or a list/),
  ]);
});

test.each([
  '49 30',
  '49 151',
  '1-242',
  '1 212 555',
  '+49 30 1234',
  '+353 871',
  '0049 30',
  '030/123',
  '+49/30',
  '353 87',
])('the prefix %s is one, without a warning', async (cell) => {
  const content = `prefix,target\n${cell},a`;
  expect([await linesOf(content), await warningsOf(content)]).toEqual([
    [`2 ${cell.replace(/[-/ ]/g, '')}* a`],
    [],
  ]);
});

test.each([
  ['prefix', '353 871'],
  ['prefix', '39 393'],
  ['prefix', '212-200'],
  ['number', '+4930 4912*'],
  ['number', '110,112'],
  ['number', '201 202'],
])('in the column %s, %s is refused, since it may be a list', async (name, cell) => {
  expect(await linesOf(`${name},target\n"${cell}",a`)).toEqual([expect.stringContaining('or a list')]);
});

test('in a deck, a cell that is more likely one prefix than a list counts as one, with a warning', async () => {
  const { find, warnings } = await decksOf({ a: 'prefix,rate\n353 871,0.1' });
  expect([find('+353871234567'), warnings]).toEqual(['a 0.1', [expect.stringContaining('may be a list')]]);
});

test('commas stand between thousands only if the whole column has them', async () => {
  const rows = '"4,420",a\n"44,207",b';
  expect(await linesOf(`code,target\n${rows}`)).toEqual(['2 4420* a', '3 44207* b']);
  const refused = expect.stringContaining('or a list');
  expect(await linesOf(`code,target\n${rows}\n4930,d`)).toEqual(['4 4930* d', refused, refused]);
});
