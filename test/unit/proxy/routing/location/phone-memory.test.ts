import { expect, test } from '@jest/globals';
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { KeptByPhone } from './kept-by-phones.ts';

/** Compiled code would count as memory of the phones. */
const OPTIONS = ['--expose-gc', '--no-sparkplug', '--no-maglev', '--no-turbofan'];

test('registrations and subscriptions take about as much memory as the pod counts, however long their messages are', () => {
  const program = fileURLToPath(new URL('kept-by-phones.ts', import.meta.url));
  const printed = execFileSync(process.execPath, [...OPTIONS, program], { encoding: 'utf8' });
  const kept = JSON.parse(printed) as KeptByPhone[];
  expect(kept).toHaveLength(4);
  expect(kept.filter(({ taken, estimated }) => taken > 1.5 * estimated + 1_500)).toEqual([]);
});
