import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { checkFiles } from '../../../../src/cli/config-file/start-check.ts';
import { proxyConfig } from '../../proxy/fakes.ts';

const directory = mkdtempSync(join(tmpdir(), 'start-check-'));

afterAll(() => {
  rmSync(directory, { recursive: true });
});

test('the check before a start covers credentials, number tables and accounts', async () => {
  const config = proxyConfig({
    roster: { members: [{ pod: 'a', mesh: '127.0.0.1:7946' }] },
    listeners: [{ name: 'public', bind: '127.0.0.1', accounts: { file: 'accounts.csv' } }],
    routes: [{ from: 'public', via: 'public', numbers: { file: 'numbers.csv' } }],
    targets: [{ name: 'pbx', addresses: ['192.0.2.1'], credentials: { directory } }],
  });
  const sections = async () => {
    const { problems } = await checkFiles(config, join(directory, 'config.yaml'));
    return [...new Set(problems.map(({ path }) => path.split('[')[0]))];
  };
  expect(await sections()).toEqual(['targets', 'routes', 'listeners']);
  writeFileSync(join(directory, 'accounts.csv'), 'username,password\noffice,secret\n');
  writeFileSync(join(directory, 'numbers.csv'), 'number,target\n+4930123,pbx\n');
  for (const name of ['username', 'password']) writeFileSync(join(directory, name), 'text');
  expect(await sections()).toEqual([]);
});
