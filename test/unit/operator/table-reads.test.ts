import { expect, test } from '@jest/globals';
import { TableReads } from '../../../src/operator/table-reads.ts';
import { spreadsheet } from '../numbers/tables.ts';

const configMap = (rows: number) => [{ data: { 'n.csv': spreadsheet(rows, () => 'pbx') } }];
const readsWith = (limitBytes: number) =>
  new TableReads({ limitBytes, residentBytes: () => 0, nowMs: () => 0 });

test('tables that do not fit into the memory together are read in turn', async () => {
  const reads = readsWith(6_000_000);
  const done: number[] = [];
  await Promise.all(
    [10_000, 2_000].map(async (rows) =>
      done.push((await reads.read({ configMaps: ['n'] }, configMap(rows))).table.size),
    ),
  );
  expect(done).toEqual([10_000, 2_000]);
});

test('a table that does not fit alone is postponed', async () => {
  const { isPostponed, problems } = await readsWith(100_000).read({ configMaps: ['n'] }, configMap(2_000));
  expect([isPostponed, problems.text]).toEqual([true, expect.stringContaining('free memory')]);
});
