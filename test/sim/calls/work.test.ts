import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

/** A commit that raises this says why. `node test/sim/calls/work.ts` shows where the work is. */
const RECORDED_CALLS_OF_FUNCTIONS = 10_615;

test('a plain call with one copy takes no more work than is recorded, and a saving gets recorded', async () => {
  const program = fileURLToPath(new URL('work.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program], { env: {} });
  const { total } = JSON.parse(stdout);
  expect(total).toBeLessThanOrEqual(RECORDED_CALLS_OF_FUNCTIONS);
  expect(total).toBeGreaterThan(0.98 * RECORDED_CALLS_OF_FUNCTIONS);
});
