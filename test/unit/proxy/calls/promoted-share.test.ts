import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from '@jest/globals';

test('the set-up of a call that is answered at once does not stay in memory until a full collection', async () => {
  const program = fileURLToPath(new URL('promoted-share.ts', import.meta.url));
  const options = ['--expose-gc', '--no-allocation-site-pretenuring', '--initial-old-space-size=256'];
  const { stdout } = await promisify(execFile)(process.execPath, [...options, program], { env: {} });
  expect(Number.parseFloat(stdout)).toBeLessThan(0.3);
});
