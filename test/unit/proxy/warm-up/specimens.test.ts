import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

const SCRIPT = fileURLToPath(new URL('count-specimens.ts', import.meta.url));

test('specimens survive all timeouts and a full garbage collection, and set no timer of the real pod', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [SCRIPT]);
  expect(JSON.parse(stdout)).toEqual({ extinct: [], timers: 0 });
}, 120_000);
