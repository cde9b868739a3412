import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import { UNSHARE_OPTIONS } from '../interop/hosts.ts';
import { nightlyDescribe } from '../nightly.ts';
import { findChromium } from '../sipp/web-page.ts';

const chromium = findChromium();
const canRun = chromium !== undefined && process.getuid() === 0;

(canRun ? nightlyDescribe : describe.skip)('rehome ui on a real API server', () => {
  test('shows calls, follows a new pod, and has no good verdict while the server is down', async () => {
    const scene = [process.execPath, '--no-warnings', join(import.meta.dirname, 'ui-scene.ts'), chromium];
    const { stdout } = await promisify(execFile)('unshare', [...UNSHARE_OPTIONS, ...scene], {
      timeout: 280_000,
      killSignal: 'SIGKILL',
    });
    expect(JSON.parse(stdout)).toEqual({
      first: expect.stringContaining('edge · 2 of 2 pods ready'),
      outcome: expect.stringContaining('The call is up'),
      grown: expect.stringContaining('3 of 3 pods ready'),
      alert: expect.stringContaining('The pods cannot be listed'),
      verdict: 'No pod answers.',
      ladder: expect.stringContaining('+4930123456'),
      back: expect.stringContaining('Calls work'),
    });
  });
});
