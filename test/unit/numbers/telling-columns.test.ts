import { describe, expect, test } from '@jest/globals';
import { readTable } from '../../../src/numbers/read-table.ts';
import { decksOf } from './decks.ts';
import { tableOf, warningsOf } from './tables.ts';

describe('a table without an order', () => {
  test.each([
    ['status', 'disabled', 'active'],
    ['Status', 'Cancelled', 'assigned'],
    ['effective date', '2099-01-01', '2020-01-01'],
    ['Valid To', '31.12.2020', '31.12.2099'],
    ['enabled', 'no', 'yes'],
    ['blocked', '1', '0'],
  ])('obeys its column %s, in which %s takes no calls and %s does', async (name, off, on) => {
    const content = `number,target,${name}\n+4930555100,a,${off}\n+4930555200,a,${on}`;
    const { problems, table } = await tableOf(content);
    expect([problems.lines, await warningsOf(content)]).toEqual([[], []]);
    expect(['+4930555100', '+4930555200'].map((each) => table.find(each)?.target)).toEqual([undefined, 'a']);
  });

  test('moves a number to another target only if the periods do not overlap', async () => {
    const moving = (lastDay: string) =>
      tableOf(`number,target,valid from,valid to\n100,a,,${lastDay}\n100,b,2099-01-01,`);
    expect((await moving('2098-12-31')).problems.lines).toEqual([]);
    expect((await moving('')).problems.text).toContain('100 is a duplicate of line 2');
  });

  test.each([
    ['status', 'on hold', '"on hold" is not understood as a state'],
    ['porting date', '2099-01-01', 'the column "porting date" has dates or states'],
    ['sim status', 'suspended', 'the column "sim status" has dates or states'],
    ['termination date', '2020-01-01', 'the column "termination date" has dates or states'],
    ['state', 'on hold', '"on hold" is not understood as a state'],
    ['Zustand', 'gesperrt', 'the column "zustand" has dates or states'],
    ['overflow', 'b', 'the column "overflow" is not read'],
    ['country code', '49', 'the column "country code" has "49"'],
    ['priority', 'high', '"high" is no priority'],
  ])('is refused if its column %s has %s, unless the config ignores that column', async (name, cell, why) => {
    const bytes = Buffer.from(`number,target,${name}\n30555100,a,${cell}`);
    expect((await readTable([{ name: 'n', bytes }])).problems.text).toContain(why);
    expect((await readTable([{ name: 'n', bytes, columns: { ignore: [name] } }])).problems.lines).toEqual([]);
  });

  test.each([
    ['porting date', ''],
    ['porting date', '2020-01-01'],
    ['sim status', 'ok'],
    ['State', 'California'],
    ['Changed by', 'ops'],
    ['Order date', '2025-03-01'],
    ['last updated', '2026-01-01'],
    ['contract', '2021-04-01'],
    ['preferred language', 'de'],
    ['note', 'closed on Sundays'],
  ])('loads without a warning if its column %s has %j', async (name, cell) => {
    const content = `number,target,${name}\n100,a,${cell}`;
    expect([(await tableOf(content)).problems.lines, await warningsOf(content)]).toEqual([[], []]);
  });
});

describe('a deck', () => {
  test.each([
    ['Country Code,Prefix,Rate\n49,15,0.02', 'a:2: the column "country code" has "49"'],
    ['CC,Prefix,Rate\n49,4921,0.02\n+49,15,0.02', 'a:3: the column "cc" has "+49"'],
    ['Country,Code,Rate\n49,,0.02\n33,336,0.02', 'a:2: the column "country" has "49"'],
    ['Dial Code,City Code,Rate\n49,,0.01\n49,15,0.02', 'a:3: the column "city code" has "15"'],
    ['Prefix,Rate,Date\n4915,0.02,2099-01-01', 'the column "date" has dates or states'],
    ['Prefix,Rate,Ab\n4915,0.02,01.04.2099', 'the column "ab" has dates or states'],
    ['Prefix,Rate,Flag\n4915,0.02,Blocked', 'the column "flag" has dates or states'],
    ['Prefix,Rate,Currency\n4915,2,cents', '"cents" is no currency'],
    ['Destination,Destination Prefixes,Rate\n49,33,0.1', 'name the right column in columns.prefix'],
    ['Destination,Destination Prefixes,Rate\n49,,0.1\nFrance,33,0.1', 'name the right column'],
    ['Prefix,Rate,Status\n49900 49137,0.9,Blocked', 'may be one entry or a list'],
    ['Prefix,Rate\n"4915\n16",0.09', 'may not be one whole prefix'],
  ])('%j is refused', async (a, why) => {
    expect((await decksOf({ a })).problems.join()).toContain(why);
  });

  test.each([
    'Country Code,Prefix,Rate\n49,4915,0.02\n1-809,1829,0.1',
    'Country Code,Area Code,Prefix,Rate\n+49,015,004915,0.02',
    'Country Code,Prefix,Rate\nDE,4915,0.02',
    'Prefix,Rate,Currency,Last Updated\n4915,0.02,US Dollar,2026-01-01',
    'Destination,Destination Prefixes,Rate\nEurope,,\nGermany,"4915, 4916",0.02',
  ])('%j loads without a warning', async (a) => {
    const { find, problems, warnings } = await decksOf({ a });
    expect([problems, warnings, find('+4915112345678')]).toEqual([[], [], 'a 0.02']);
  });

  test('may have a column with the country code that the config gives it', async () => {
    const { find, problems } = await decksOf(
      { a: 'Country Code,Prefix,Rate\n49,15,0.02' },
      { countryCode: 49 },
    );
    expect([problems, find('+4915112345678')]).toEqual([[], 'a 0.02']);
  });
});

describe('the currencies of two decks', () => {
  const EUROS = 'Prefix,Rate (EUR)\n91,0.02';

  test.each([
    'Prefix,Rate (INR)\n91,0.9',
    'Prefix,RateUSD\n91,0.9',
    'Prefix,Price £/min\n91,0.9',
    'Prefix,Rate\n91,$0.9',
    'Prefix,Rate\n91,0.9 Rs',
    'Prefix,Rate,Currency\n91,0.9,EUR\n92,0.9,CHF',
    'Currency:,USD\n\nPrefix,Rate\n91,0.9',
    'All rates are in US dollars\nPrefix,Rate\n91,0.9',
  ])('are refused if one has euros, and the other is %j', async (b) => {
    expect((await decksOf({ a: EUROS, b })).problems).toEqual([
      expect.stringMatching(/^b:\d: the file has rates in .*, but a has rates in EUR/),
    ]);
  });

  test.each([
    [EUROS, 'Prefix,Rate\n91,0.9'],
    [EUROS, 'Prefix,Rate\n91,0.9 €/min'],
    [EUROS, 'Prefix;Preis in Euro;Währung\n91;0,9;eur'],
    [EUROS, 'Prefix,Rate (all day)\n91,0.9'],
    ['Prefix,USD/min\n91,$0.02', 'Prefix,Rate\n91,US$0.9'],
  ])('agree in %j and %j', async (a, b) => {
    const { find, problems } = await decksOf({ a, b });
    expect([problems, find('+919812345678')]).toEqual([[], 'a 0.02, b 0.9']);
  });
});

test.each([
  ['prefix,reject,Date added,Reason\n+882,yes,2026-03-04,blocked', '+88213456789', { reject: 403 }],
  [
    'number,target,status,notes\n+4930123456,a,active,Closed (plays an announcement)',
    '+4930123456',
    { target: 'a' },
  ],
  ['number,target,State\n+4930123456,a,OK\n+4930123457,a,Texas', '+4930123457', { target: 'a' }],
])('no further cell of %j changes a call', async (content, number, row) => {
  const { problems, table } = await tableOf(content);
  expect([problems.lines, table.find(number)]).toMatchObject([[], row]);
});

test('a column state in which one cell is a state has no places', async () => {
  const { problems } = await tableOf('number,target,State\n+4930123456,a,frozen\n+4930123457,a,active');
  expect(problems.text).toContain('"frozen" is not understood as a state');
});

test.each(['Total,3,4.509', 'Summe:,3,"4,509 €"', 'Grand Total,,4.509'])(
  'the row %s below a deck is no rate',
  async (total) => {
    const decks = await decksOf({
      a: `Destination,Prefix,Rate\nGermany,49,0.004\nTotal Access,66,0.1\n${total}`,
    });
    expect([decks.problems, decks.find('+33123456789'), decks.find('+6621234567')]).toEqual([
      [],
      '',
      'a 0.1',
    ]);
  },
);

test.each([
  ['All rates in pence per minute', 'a unrated'],
  ['Rates per second', 'a unrated'],
  ['Prices (US cents)', 'a unrated'],
  ['All rates in GBP per minute, billed per second', 'a 0.4'],
  ['Rates are in GBP and charged per second', 'a 0.4'],
])('under the title "%s", a call gets %s', async (title, rate) => {
  expect((await decksOf({ a: `${title}\nDestination,Prefix,Rate\nUK,44,0.4` })).find('+442079460000')).toBe(
    rate,
  );
});
