import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

/** A commit that raises this says why. `node test/sim/calls/work.ts` shows where the work is. */
const RECORDED_CALLS_OF_FUNCTIONS = 11_260;
/** Small changes need no new record. Several of them add up to one. */
const MARGIN = 0.02;

test('a plain call with one copy takes about as much work as is recorded', async () => {
  const program = fileURLToPath(new URL('work.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program], { env: {} });
  const { total } = JSON.parse(stdout);
  expect(total).toBeLessThanOrEqual((1 + MARGIN) * RECORDED_CALLS_OF_FUNCTIONS);
  expect(total).toBeGreaterThan((1 - MARGIN) * RECORDED_CALLS_OF_FUNCTIONS);
});
