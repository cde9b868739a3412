import { afterAll, expect, jest, test } from '@jest/globals';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { identityFiles } from '../../../../src/proxy/transport/certificate-files.ts';
import { TestAuthority } from '../../../test-authority.ts';
import { fakeRuntime, ManualClock } from '../fakes.ts';
import { until } from './loopback.ts';

const authority = new TestAuthority();

afterAll(() => {
  authority.remove();
});

/** Writes new files into the archive, and replaces the links to them, as certbot does. */
function renew(live: string, name: string): void {
  authority.issue(`archive/${name}`, `DNS:${name}`);
  mkdirSync(live, { recursive: true });
  for (const [link, file] of Object.entries({ 'fullchain.pem': 'tls.crt', 'privkey.pem': 'tls.key' })) {
    rmSync(join(live, link), { force: true });
    symlinkSync(`../archive/${name}/${file}`, join(live, link));
  }
}

test('a pod waits for the files of certbot, follows a renewal, and keeps them when they turn invalid', async () => {
  const live = join(authority.directory, 'live');
  const runtime = { ...fakeRuntime(new ManualClock()), wallMs: Date.now };
  const logged = jest.spyOn(runtime.log, 'error');
  const files = identityFiles(live, () => undefined, runtime);
  const name = (): string | undefined => files.value?.certificate.subjectAltName;
  await files.start();
  const why = `the directory ${live} does not exist`;
  expect(files.missing).toEqual({ directory: live, why });
  expect(logged.mock.calls).toEqual([
    [
      'invalid certificate files; waiting for valid ones',
      { code: 'CERTIFICATE', directory: live, error: why },
    ],
  ]);
  for (const each of ['first.example', 'second.example']) {
    renew(live, each);
    await until(() => name() === `DNS:${each}`, each);
  }
  logged.mockClear();
  writeFileSync(join(live, 'privkey.pem'), '');
  await until(() => logged.mock.calls.length > 0, 'a log line');
  files.stop();
  expect(logged.mock.calls).toMatchObject([
    ['invalid certificate files; keeping the previous ones', { error: `${live}/privkey.pem is empty` }],
  ]);
  expect([name(), files.missing]).toEqual(['DNS:second.example', undefined]);
}, 60_000);

test('a pod uses an expired certificate, and logs that it has expired', async () => {
  const runtime = { ...fakeRuntime(new ManualClock()), wallMs: Date.now };
  const logged = jest.spyOn(runtime.log, 'error');
  const files = identityFiles(authority.issue('old', 'DNS:old.example', [-9, -2]), () => undefined, runtime);
  await files.start();
  files.stop();
  expect(files.value).toBeDefined();
  expect(JSON.stringify(logged.mock.calls)).toContain('tls.crt expired on');
});
