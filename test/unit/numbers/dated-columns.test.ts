import { expect, test } from '@jest/globals';
import { linesOf, warningsOf } from './tables.ts';

const deck = (name: string, cell: string): string =>
  `Prefix,Carrier,${name}\n44,a,\n447,b,"${cell}"\n448,b,"${cell}"`;

test.each([
  ...[
    'Effective Date',
    'valid_from',
    'Valid To',
    'Expires',
    'Start',
    'End',
    'Gültig ab',
    'Status',
    'State',
    'Change',
  ].map((name) => [name, '']),
  ...[
    '2031-04-01',
    '01.04.2031',
    '4/1/31',
    '01-Apr-2031',
    'April 1, 2031',
    '2031-04-01T00:00:00Z',
    'Blocked',
    'closed',
  ].map((cell) => ['Remark', cell]),
])('a deck with the column %s and the cell %j loads with one warning', async (name, cell) => {
  expect(await linesOf(deck(name, cell))).toEqual(['2 44* a', '3 447* b', '4 448* b']);
  expect(await warningsOf(deck(name, cell))).toEqual([
    `n.csv:1: "${name.toLowerCase()}" is a column of dates or states, which is ignored: every row takes calls now, unless numbers.order is set and the column has a name such as effective date, end date or status, or the setting columns names it`,
  ]);
});

test.each([
  ['Rate', '0.004'],
  ['Interstate', '0.004'],
  ['Increment', '60/60'],
  ['Country', 'United States'],
])('the column %s with %j gets no warning', async (name, cell) => {
  expect(await warningsOf(deck(name, cell))).toEqual([]);
});

test('in a table of numbers, only the name of a column counts', async () => {
  expect(await warningsOf('number,target,ported,valid until\n100,a,2021-04-01,')).toEqual([
    expect.stringContaining('"valid until" is a column of dates'),
  ]);
});
