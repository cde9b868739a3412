import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { readDay } from '../../../src/numbers/day-cell.ts';
import { readTable, type ReadTable } from '../../../src/numbers/read-table.ts';
import { chooseRows } from '../../../src/numbers/row-choice.ts';
import { PLAIN_TERMS } from '../../../src/numbers/row-terms.ts';
import { openTable } from '../../../src/numbers/table-version.ts';
import type { RowOrder } from '../../../src/schema/routing/number-settings.ts';

beforeEach(() => {
  setNow('2027-03-15T12:00Z');
});

afterEach(() => {
  jest.restoreAllMocks();
});

function setNow(time: string): void {
  jest.spyOn(Date, 'now').mockReturnValue(Date.parse(time));
}

/** Each file is the deck of the target that has its name, except for `all`. */
function read(files: Record<string, string>, order: RowOrder | undefined): Promise<ReadTable> {
  const parts = Object.entries(files).map(([name, text]) => ({
    name,
    bytes: Buffer.from(text),
    target: name === 'all' ? undefined : name,
  }));
  return readTable(parts, order);
}

/** Returns a function that names the targets and rates for a number, from the saved bytes. */
async function lookUp(
  files: Record<string, string>,
  order: RowOrder | null = 'Rate',
): Promise<(number: string, callId?: string) => string> {
  const content = await read(files, order ?? undefined);
  expect(content.problems.lines).toEqual([]);
  const { table } = await openTable(content.table.bytes, content.digest);
  return (number, callId) => {
    const row = table.find(number, { international: true, callId });
    const rows = row ? [row, ...(row.further ?? [])] : [];
    return rows
      .map(({ rate, reject, target }) => [target, rate, reject].filter(Boolean).join(' '))
      .join(', ');
  };
}

test('the longest row of each deck counts, and the cheapest comes first', async () => {
  const find = await lookUp({
    a: 'Rates of A;;\n\nDestination;Code;Price (EUR/min);Carrier\nGermany;49;0,004;DT\nMobile;4915;0,019 €;DT\n;Prices exclude tax;\n',
    b: 'prefix,rate\n49,€0.003\n49151,9.0E-02\n44,\n',
  });
  expect(
    ['+4915123456', '+4915923456', '+4930123456', '+44207123456', '+33123456789'].map((each) => find(each)),
  ).toEqual(['a 0.019, b 0.09', 'b 0.003, a 0.019', 'b 0.003, a 0.004', 'b', '']);
});

test('by priority, a target with a shorter prefix is tried, too', async () => {
  const all = 'prefix,carrier,priority\n447,coarse,2\n4477,fine,1\n';
  expect((await lookUp({ all }, 'Priority'))('+447700900123')).toBe('fine, coarse');
  expect((await lookUp({ all }, 'Longest'))('+447700900123')).toBe('fine');
});

test('rows begin and end without another reading', async () => {
  const find = await lookUp({
    a: 'prefix,rate,Effective Date,End Date\n49,0.5,,\n4915,0.2,2027-04-01,2027-04-30 00:00:00\n4915,0.1,1.1.2027,2027-05-31\n',
  });
  const times = [
    '2026-12-31T23:59:59Z',
    '2027-03-31T23:59:59Z',
    '2027-04-01T00:00Z',
    '2027-04-30T23:59:59Z',
    '2027-06-01T00:00Z',
  ];
  const at = (time: string): string => {
    setNow(time);
    return find('+4915123456');
  };
  expect(times.map(at)).toEqual(['a', 'a 0.1', 'a 0.2', 'a 0.2', 'a']);
});

test('a blocked row keeps its target from the call, and a deleted one leaves it to a shorter prefix', async () => {
  const find = await lookUp({
    a: 'prefix,rate,status\n49,0.1,\n49900,,Blocked\n4915,0.2,Deleted\n',
    b: 'prefix,rate\n49,0.3\n4915,BLOCKED',
  });
  expect([find('+49900123456'), find('+4915123456')]).toEqual(['b 0.3', 'a 0.1']);
});

test('a row rejects, unless a longer one names a target', async () => {
  const find = await lookUp({ all: 'prefix,target,reject\n8,a,\n882,,yes\n88216,a,\n979,,603\n' }, null);
  expect(['+8821234567', '+8821634567', '+9791234567'].map((each) => find(each))).toEqual([
    '403',
    'a',
    '603',
  ]);
});

test.each([
  ['comment', 'blocked'],
  ['status', 'barred'],
  ['note', 'expired'],
  ['blocked', 'yes'],
  ['rate', 'blocked'],
  ['reject (reason)', 'fraud'],
])('a row rejects although its column %s has %s', async (name, cell) => {
  const find = await lookUp({ all: `prefix,target,reject,${name}\n8,a,,\n882,a,yes,${cell}\n` }, null);
  expect(find('+8821234567')).toBe('403');
});

test.each(['blocked', 'removed'] as const)('a rejecting row that is saved as %s rejects', (state) => {
  const row = {
    file: 'n',
    line: 2,
    pattern: '+882*',
    target: '',
    reject: 403,
    terms: { ...PLAIN_TERMS, reject: 403, state },
  };
  expect(chooseRows([[row]], { order: 'Longest', isWeighted: false }, {}, Date.now())).toBe(row);
});

test('equal rows share the calls by weight', async () => {
  const find = await lookUp({
    all: 'prefix,target,rate,weight\n49,a,0.1,75%\n49,b,0.1,25\n49,c,0.1,0\n49,d,0.2,999\n',
  });
  const orders = Array.from({ length: 2_000 }, (_, call) =>
    find('+4930123456', `call-${call}`).replace(/[^a-d]/g, ''),
  );
  expect(new Set(orders)).toEqual(new Set(['abcd', 'bacd']));
  expect(orders.filter((each) => each === 'abcd').length / orders.length).toBeCloseTo(0.75, 1);
});

test.each([
  [
    'prefix,rate,valid from\n49,0.1,2027-01-01\n44,0.1,04/02/2027',
    'a:3: "04/02/2027" can be read as two dates',
  ],
  ['prefix,rate,valid from\n49,0.1,01/06/2026\n49,0.2,02/05/2026', 'can be read as two dates'],
  ['prefix,rate,valid from\n49,0.1,46388', 'a:2: "46388" is no date'],
  ['prefix,rate\n49,0,019', 'a:2: the row has more cells'],
  ['prefix,rate\n49,cheap', 'a:2: "cheap" is no rate'],
  ['prefix,rate,weight\n49,0.1,1\n49,0.1,2', 'a:3: 49* is a duplicate of line 2'],
  ['prefix,peak rate,offpeak rate\n49,0.1,0.2', 'of which only one can count'],
  ['prefix,name\n49,Germany', 'must name the columns prefix and rate'],
])('%j is refused', async (a, problem) => {
  expect((await read({ a }, 'Rate')).problems.text).toContain(problem);
});

test.each([
  ...[
    '2027-01-31',
    '2027/1/31',
    '20270131',
    '31.01.2027',
    '31.1.27',
    '31/01/2027',
    '1/31/2027',
    '1/31/27',
    '31-Jan-27',
    'Jan 31, 2027',
    'Sunday, 31st January 2027',
    '31. Januar 2027',
  ].map((cell) => [cell, '2027-01-31T00:00']),
  ['01.02.2027', '2027-02-01T00:00'],
  ['02/02/2027', '2027-02-02T00:00'],
  ['2027-01-31T08:30:00+02:00', '2027-01-31T06:30'],
  ['1/31/2027 12:30:00 AM', '2027-01-31T00:30'],
  ['2027-01-31 18:00 GMT', '2027-01-31T18:00'],
])('%s is read', (cell, time) => {
  expect(readDay(cell)).toMatchObject({ atMs: Date.parse(`${time}Z`) });
});

test.each(['01/02/2027', '1-2-2027', '15/01/27', '2027-02-30', '31.13.2027', 'soon'])(
  '%s is not guessed',
  (cell) => {
    expect(readDay(cell)).toHaveProperty('problem');
  },
);

test('an ambiguous date changes no call if both of its readings are past', async () => {
  const { problems, table } = await read(
    { a: 'prefix,rate,valid from\n49,0.1,01/06/2026\n49,0.2,2027-01-01\n44,0.3,01/06/2026' },
    'Rate',
  );
  const rates = ['+4930123456', '+442079460000'].map(
    (each) => table.find(each, { international: true })?.rate,
  );
  expect([problems.lines, rates]).toEqual([[], [0.2, 0.3]]);
});
