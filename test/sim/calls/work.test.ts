import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from '@jest/globals';

/** A commit that raises one of these says why. `work.ts` shows where the work is. */
const RECORDED = [
  ['call', 'functionCalls', 7_580],
  ['call', 'bytes', 232_000],
  ['takeover', 'functionCalls', 3_650],
  ['takeover', 'bytes', 119_000],
] as const;
/** Small changes need no new record. Several of them add up to one. The bytes are estimated from samples. */
const MARGINS = { functionCalls: 0.02, bytes: 0.05 };

let counts: Record<string, Record<string, { total: number }>>;

beforeAll(async () => {
  const program = fileURLToPath(new URL('work.ts', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program], { env: {} });
  counts = JSON.parse(stdout);
});

test.each(RECORDED)(
  'a plain %s with one copy takes about as many %s as are recorded',
  (job, unit, recorded) => {
    const { total } = counts[job][unit];
    expect(total).toBeLessThanOrEqual((1 + MARGINS[unit]) * recorded);
    expect(total).toBeGreaterThan((1 - MARGINS[unit]) * recorded);
  },
);
