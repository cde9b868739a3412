import { expect, jest, test } from '@jest/globals';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CredentialFiles } from '../../../../../src/proxy/routing/targets/credential-files.ts';
import { fakeRuntime, ManualClock } from '../../fakes.ts';

test('credentials are found as soon as they are complete, and each missing file is logged once', () => {
  const clock = new ManualClock();
  const runtime = fakeRuntime(clock);
  const logged = jest.spyOn(runtime.log, 'error');
  const files = new CredentialFiles(runtime);
  const folder = mkdtempSync(join(tmpdir(), 'credentials-'));
  const missing = (): string[] => files.missing(folder).map(({ name }) => name);
  expect(missing()).toEqual(['username', 'password']);
  writeFileSync(join(folder, 'username'), 'user\n');
  clock.advance(5_000);
  expect(missing()).toEqual(['password']);
  expect(files.read(folder)).toBeUndefined();
  expect(logged).toHaveBeenCalledTimes(2);
  writeFileSync(join(folder, 'password'), 'secret\n');
  clock.advance(5_000);
  expect(files.missing(folder)).toEqual([]);
  expect(files.read(folder)).toEqual({ username: 'user', password: 'secret' });
  rmSync(folder, { recursive: true });
});
