import { expect, test } from '@jest/globals';
import { SourceTable } from '../../../../src/proxy/base/source-table.ts';

const MAX_SOURCES = 50_000;

test('SourceTable has one state for all addresses of a subscriber', () => {
  const table = new SourceTable<number>();
  expect(table.use('2001:db8::1', () => 1)).toBe(1);
  expect(table.use('2001:db8::2', () => 2)).toBe(1);
  expect(table.use('192.0.2.1', () => 3)).toBe(3);
  table.delete('2001:db8::3');
  expect([table.find('2001:db8::1'), table.size]).toEqual([undefined, 1]);
});

test('SourceTable forgets the sources that were used longest ago, however many there are', () => {
  const table = new SourceTable<string>();
  for (const address of ['a', 'b']) table.set(address, address);
  for (let source = 0; source < MAX_SOURCES - 1; source++) {
    table.set(`source ${String(source)}`, 'x');
    if (source === 1000) table.use('a', () => 'new');
  }
  expect([table.find('a'), table.find('b'), table.find('source 1000')]).toEqual(['a', undefined, 'x']);
  expect(table.size).toBeLessThanOrEqual(MAX_SOURCES);
});
