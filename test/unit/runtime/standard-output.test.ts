import { expect, test } from '@jest/globals';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const PROGRAM = fileURLToPath(new URL('write-lines.ts', import.meta.url));

test.each([
  ['stuck', /^rehome: lost 4\d{3} CDRs and 0 log lines: the reader is too slow\n$/],
  ['gone', /^rehome: lost 5000 CDRs and 0 log lines: EPIPE/],
])('a process whose reader is %s exits, and says what was lost', async (reader, said) => {
  const child = spawn(process.execPath, ['--max-old-space-size=64', PROGRAM], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  if (reader === 'gone') child.stdout.destroy();
  const [[code], errors] = await Promise.all([once(child, 'exit'), text(child.stderr)]);
  child.stdout.destroy();
  expect(code).toBe(0);
  expect(errors).toMatch(said);
});
