import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { openTable } from '../../../src/numbers/table-version.ts';
import { tableWarnings } from '../../../src/numbers/table-warnings.ts';
import { PodTable } from '../../../src/proxy/routing/numbers/pod-table.ts';
import { TestPod } from '../proxy/test-pod.ts';
import { HEADER, linesOf, tableOf } from './tables.ts';

async function patternsOf(content: string): Promise<string> {
  return (await linesOf(content)).map((line) => line.replace(/^2 | a$/g, '')).join(' ');
}

test.each([
  ...[
    '1234500-599',
    '1234500 – 599',
    '1234500-1234599',
    '1234500 - +49 30 1234599',
    '123 4500 - 123 4599',
    '12345XX',
    '12345-xx',
    '1234500..99',
    '1234500…599',
    '12345-00 to 99',
    '12345-00 bis -99',
    '1234500~599',
    '12345[00-99]',
    '12345 (00-99)',
  ].map((end) => [`+49 30 ${end}`, '+493012345XX']),
  ['212-555-0100-212-555-0119', '212555010X 212555011X'],
  ['030 123409 - 030 123420', '030123409 03012341X 030123420'],
  ['100-199', '1XX'],
  ['2[1-2]XX', '21XX 22XX'],
  ['+4915*-+4916*', '+4915* +4916*'],
  ...[
    '+49 30 123456-0',
    '+49 30 123456-78',
    '+49 30 1000-123',
    '030 12345-678',
    '+1-212-555-0199',
    '03-1234-5678',
    '+55 11 91234-5678',
    '+7 495 123-45-67',
    '06221 - 12345',
    '030/123456',
    '+49-30-1234567',
    '+1-242*',
  ].map((cell) => [cell, cell.replace(/[-/ ]/g, '')]),
])('the row %s takes %s', async (cell, patterns) => {
  expect(await patternsOf(`${HEADER}${cell},a`)).toBe(patterns);
});

test.each([
  ...[
    '+49 30 1234500-99',
    '+49 30 123450-9',
    '+49 30 1234510-525',
    '030 4500-599',
    '+1 212 555 0100-0150',
    '1234500/599',
    '100-150',
    '49301234599-49301234500',
  ].map((cell) => [cell, 'may be a range or one number']),
  ...['200..100', '12345-0 to 99', '12345[0-99]', '10..', '+4930..004939'].map((cell) => [
    cell,
    'is no range',
  ]),
])('the row %s %s, and is refused', async (cell, why) => {
  expect(await patternsOf(`${HEADER}${cell},a`)).toContain(`n.csv:2: "${cell}" ${why}`);
});

test('a range takes its numbers and no others', async () => {
  const end = fc.integer({ min: 1_000, max: 9_999 });
  await fc.assert(
    fc.asyncProperty(end, end, end, async (one, other, any) => {
      const [low, high] = [one, other].sort();
      const { table } = await tableOf(`From;To;Target\n4930${low};4930${high};a`);
      for (const number of [low - 1, low, any, high, high + 1, any * 10])
        expect(table.find(`+4930${number}`) !== undefined).toBe(number >= low && number <= high);
    }),
  );
});

test.each([
  [
    'as it is written',
    'Destination,Prefix,Carrier,Priority,Rate\nGermany,+49,a,2,0.01\nGermany,49,b,1,0.009\nBerlin,4930,c,1,0.005\n',
  ],
  [
    'with quoted text and decimal commas',
    '"Rates";;\n;;\n"Dial code";"Gateway";"Prio"\n49;"a";2,00\n49;"b";1,00\n4.930;"c";1,00\n;;\n',
  ],
  [
    'with a byte order mark and grouped digits',
    '\u{feff}sep=,\r\nCODE,TRUNK,RANK\r\n="0049",a,10\r\n49,b,9\r\n"4,930",c,\r\n',
  ],
  [
    'as Unicode text',
    Buffer.from('\u{feff}destination\ttarget\tpriority\r\n49\tb\t1\r\n49\ta\t1\r\n4930\tc\t1\r\n', 'utf16le'),
  ],
])('a rate deck %s gives the targets of the longest prefix in order', async (_, content) => {
  const read = await tableOf(content);
  const { table } = await openTable(read.table.bytes, read.digest);
  const targetsOf = (number: string): string => {
    const row = table.find(number, { international: true });
    return row ? [row, ...(row.further ?? [])].map(({ target }) => target).join() : '';
  };
  expect(read.problems.lines).toEqual([]);
  expect(
    ['+4940123456', '004940123456', '4940123456', '+4930123456', '4930', '04930123456'].map(targetsOf),
  ).toEqual(['b,a', 'b,a', '', 'c', '', '']);
});

test.each([
  ['1,a,1\n1,b,', 'n.csv:3: 1 is a duplicate of line 2: to try both'],
  ['1,a,0.5\n1,b,0.7', 'n.csv:2: "0.5" is no priority'],
  ['1,a,1\n1,a,2', 'n.csv:3: 1 is a duplicate of line 2'],
  [
    Array.from({ length: 17 }, (_, row) => `1,t${row},${row}`).join('\n'),
    'n.csv:18: 1 has more than 16 rows',
  ],
  ['100000000000001..999999999999998,a,\n'.repeat(300), 'too many ranges'],
])('rows that give no order, or too many entries, are refused (%#)', async (rows, problem) => {
  expect((await tableOf(`number,target,priority\n${rows}`)).problems.text).toContain(problem);
});

test.each([
  [`${HEADER}+442079460100..199,a\n+49 30 7654500..549,a`, undefined, /^$/],
  [`${HEADER}49*,a`, true, /^$/],
  [`${HEADER}1*,a\n200,a\n030*,a`, false, /^$/],
  [`${HEADER}030*,a`, true, /^n.csv:2: "030\*" takes only calls/],
  ['prefix,reject\n0900,yes\n882,yes', undefined, /^$/],
])('the table %j with international %s has the warning %s', async (content, international, warning) => {
  const { problems, table } = await tableOf(content);
  expect(problems.lines).toEqual([]);
  expect(
    tableWarnings('n', table, { routes: [{ numbers: { file: 'n', international } }] }).text ?? '',
  ).toMatch(warning);
});

test('a table that 0.3 has saved opens, and one without ranges and priorities is still saved like that', async () => {
  const saved = Buffer.from(
    'AQAAAIwAAAB7ImZpbGVzIjpbeyJuYW1lIjoibi5jc3YiLCJyb3dzIjoyfV0sInRhcmdldHMiOlt7Im5hbWUiOiJhIiwiZmlyc3RSb3ciOjAsInJvd3MiOjF9LHsibmFtZSI6ImIiLCJmaXJzdFJvdyI6MSwicm93cyI6MX1dLCJwcmVmaXhMZW5ndGhzIjpbMl19IAsAAAACAAAAAAAAAA8AAAADAAAAAQAAAAAAAAACAAAAAQAAAAAAAAArNDkzMDEyMzQ1Nis0OSo=',
    'base64',
  );
  const { digest } = await tableOf(`${HEADER}+4930123456,a\n+49*,b`);
  const { table } = await openTable(saved, digest);
  expect(['+4930123456', '+4940'].map((number) => table.find(number).target)).toEqual(['a', 'b']);
  expect((await tableOf(`${HEADER}1XX,a`)).table.bytes.readUInt32LE(0)).toBe(2);
});

test.each([
  ['did,target\n+49 30 123450-78,a', 'may be a range'],
  [`${HEADER}49*,a`, 'may or may not begin with a country code'],
])('a pod keeps its saved table in force while its file %j is refused', async (file, why) => {
  // Today's rules would refuse the file of the saved table, too.
  const { digest, table } = await tableOf(`${HEADER}49*,a\n+493012345078,a`);
  const pod = new PodTable('n', new TestPod().runtime);
  const routing = {
    routes: [{ numbers: { file: 'n' }, via: 'out' }],
    targets: [{ name: 'a', addresses: [] }],
  };
  for (const content of [await openTable(table.bytes, digest), await tableOf(file)]) {
    pod.offer(content);
    pod.settle(routing, Infinity, Infinity);
  }
  expect(pod.status).toMatchObject({ digest, problem: expect.stringContaining(why) });
});
