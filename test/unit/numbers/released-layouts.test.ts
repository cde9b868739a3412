import { describe, expect, test } from '@jest/globals';
import { readTable } from '../../../src/numbers/read-table.ts';
import { decksOf } from './decks.ts';

describe('beside a column Destination Prefixes', () => {
  test.each(['all fixed lines', '33', ''])(
    'the prefixes in Destination count, as in 0.5, if the other cell is %j',
    async (other) => {
      const { find, problems } = await decksOf({
        a: `Destination,Destination Prefixes,Rate\nEurope,,\n49,${other},0.1`,
      });
      expect([problems, find('+4930123456'), find('+33123456789')]).toEqual([[], 'a 0.1', '']);
    },
  );

  test('a table with targets keeps its prefixes in Destination, too', async () => {
    const bytes = Buffer.from('Destination Prefix,Destination,Carrier\n0,49,a');
    const { table } = await readTable([{ name: 'n', bytes }]);
    expect(['4930123', '030123'].map((each) => table.find(each)?.target)).toEqual(['a', undefined]);
  });

  test('Destination may name a country or be empty, in each deck on its own', async () => {
    const header = 'Destination,Destination Prefixes,Rate\n';
    const { find, problems } = await decksOf({
      a: `${header}49,see contract,0.1`,
      b: `${header}Germany,"4930, 4940",0.2`,
      c: `${header},49,0.3`,
    });
    expect([problems, find('+4930123456')]).toEqual([[], 'a 0.1, b 0.2, c 0.3']);
  });
});

describe('a list on several lines, which 0.5 skipped', () => {
  test.each([
    ['a later row', '"4915\n4916",0.2,2\n4915,0.1,1'],
    ['an earlier row', '4915,0.1,1\n"4915\n4916",0.2,2'],
  ])('is skipped with a warning if %s has its prefix with another weight', async (_, rows) => {
    const { find, problems, warnings } = await decksOf({ a: `prefix,rate,weight\n${rows}` });
    expect([problems, find('+4915123456'), find('+4916123456')]).toEqual([[], 'a 0.1', '']);
    expect(warnings).toEqual([expect.stringContaining('4916')]);
  });

  test('is skipped if its row has no target', async () => {
    const bytes = Buffer.from('prefix,target,reject\n49,a,\n"4915\n4916",,');
    const { problems, table } = await readTable([{ name: 'n', bytes }]);
    expect([problems.lines, table.find('4915123')?.target]).toEqual([[], 'a']);
  });

  test('does not hide a conflict between other rows', async () => {
    const { problems } = await decksOf({ a: 'prefix,rate,weight\n44,0.1,1\n44,0.1,2\n"4915\n4916",0.2,2' });
    expect(problems).toEqual([expect.stringContaining('is a duplicate of line 2')]);
  });
});
