import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { NumberTable } from '../../../src/numbers/number-table.ts';
import { tableWarnings } from '../../../src/numbers/table-warnings.ts';
import { HEADER, linesOf, tableOf, warningsOf } from './tables.ts';

const tableWith = (...cells: string[]): string => HEADER + cells.map((cell) => `"${cell}",a\n`).join('');

test.each([
  ['+49 89 4711-80', '+4989471180'],
  ['+49 30 123450-9', '+49301234509'],
  ['(415) 700-7799', '4157007799'],
  ['1234500/599', '1234500599'],
  ['0221 4500-599*', '02214500599*'],
  ['200..100', '200100'],
  ['12345[0-99]', '12345099'],
  [`089${' '.repeat(300)}4711`, '0894711'],
])('the row %s, which only 0.3 accepted, is %s with a warning', async (cell, pattern) => {
  expect(await linesOf(tableWith(cell))).toEqual([`2 ${pattern} a`]);
  expect(await warningsOf(tableWith(cell))).toEqual([
    expect.stringMatching(/^n.csv:2: .* is read as one number/),
  ]);
});

test.each(['1234500-599', '1234500..99', '12345 (00-99)'])(
  'the row +49 30 %s, one number in 0.3, stays a range with a warning',
  async (end) => {
    expect(await linesOf(tableWith(`+49 30 ${end}`))).toEqual(['2 +493012345XX a']);
    expect(await warningsOf(tableWith(`+49 30 ${end}`))).toEqual([
      expect.stringContaining('is read as a range'),
    ]);
  },
);

test.each([
  tableWith('+49 30 1234500 to 99', '+49 30 12346XX', '100-199', '1234500-1234599', '+49 30 123456-0'),
  'did,target\n+49 30 1234500-599,a',
])('a table that releases do not read differently gets no warning (%#)', async (content) => {
  expect([(await tableOf(content)).problems.lines, await warningsOf(content)]).toEqual([[], []]);
});

test('in a table that 0.4 refused, a range also takes the number that it was in 0.3', async () => {
  expect(await linesOf(tableWith('+49 30 123450-9', '+49 30 1234500-599'))).toEqual([
    '2 +49301234509 a',
    '3 +493012345XX a',
    '3 +49301234500599 a',
  ]);
});

test.each([
  ['ranges that collide', tableWith('0301234500-509', '0301234500-519'), 'n.csv:3'],
  [
    'a title that looks like a header',
    'Code,Carrier\nnumber;target\n0301234500509;a\n0301234500519;a',
    'n.csv:2',
  ],
])('a table with %s is read as in 0.3, with a warning', async (_, content, place) => {
  const lines = (await linesOf(content)).map((line) => line.slice(2));
  expect(lines).toEqual(['0301234500509 a', '0301234500519 a']);
  expect((await warningsOf(content))[0]).toMatch(new RegExp(`^${place}: .* read as in release 0.3`));
});

test.each([
  [tableWith('+49 30 123450-9', '+49301234509'), 'is a duplicate of line 2'],
  [tableWith('0301234500-509', '0301234500-519', '04012XX'), 'is a duplicate of line 2'],
  [tableWith('49301234599-49301234500'), 'may be a range'],
  [tableWith('+49 30 123450-9', '4.93E+11'), 'has lost digits'],
])('a table that no release accepted is refused for its mistake alone (%#)', async (content, why) => {
  expect((await tableOf(content)).problems.lines).toEqual([expect.stringContaining(why)]);
});

test('all extensions of a PBX keep their rows', async () => {
  const mains = fc
    .constantFrom('+49 30 ', '+43 1 ', '089/')
    .chain((area) =>
      fc
        .integer({ min: 100, max: 9_999 })
        .chain((stem) => fc.constantFrom('', '0', '00', '500').map((end) => area + stem + end)),
    );
  await fc.assert(
    fc.asyncProperty(mains, fc.constantFrom(10, 100), async (main, first) => {
      const cells = Array.from({ length: 9 * first }, (_, at) => `${main}-${first + at}`);
      const { problems, table } = await tableOf(tableWith(...cells));
      expect(problems.lines).toEqual([]);
      expect(cells.filter((cell, at) => table.find(cell)?.line !== at + 2)).toEqual([]);
    }),
    { numRuns: 30 },
  );
});

test('warnings that 0.4 cannot name are kept from it, and those of a later release are skipped', async () => {
  const { table } = await tableOf('number,target,status,weight\n+49 30 123450-9,a\n447 448*,a');
  const summary = JSON.parse(table.bytes.toString('utf8', 8, 8 + table.bytes.readUInt32LE(4)));
  const later = new NumberTable(
    Buffer.from(table.bytes.toString('latin1').replace('"list"', '"next"'), 'latin1'),
  );
  const routing = { routes: [{ numbers: { file: 'n' } }] };
  expect(summary.oddities.map(({ kind }) => kind)).toEqual(['column']);
  expect([table, later].map((each) => tableWarnings('n', each, routing).lines.length)).toEqual([4, 3]);
});
