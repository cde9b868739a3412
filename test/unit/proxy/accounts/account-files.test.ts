import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { AccountFiles } from '../../../../src/proxy/accounts/account-files.ts';
import { H } from '../../../../src/sip/index.ts';
import { AccountPod, TABLE, tableOf } from './account-pod.ts';

const directory = mkdtempSync(join(tmpdir(), 'accounts-'));

afterAll(() => {
  rmSync(directory, { recursive: true });
});

test('a running pod follows the realm and the algorithms of a listener', async () => {
  const pod = new AccountPod(await tableOf(TABLE));
  const accounts = { file: 'accounts.csv', realm: 'other.example', algorithms: ['SHA-256'] };
  pod.pod.live.replace(new AccountPod(undefined, {}, { accounts }).config);
  expect(pod.send({}).all(H.ProxyAuthenticate)).toEqual([
    expect.stringMatching(/realm="other.example".*algorithm=SHA-256/),
  ]);
});

test('a running pod follows the file of a listener, and forgets the one before', async () => {
  writeFileSync(join(directory, 'old.csv'), TABLE);
  writeFileSync(join(directory, 'new.csv'), 'username,password\nonly,secret\n');
  const files = new AccountFiles(new AccountPod(undefined).runtime, directory);
  const sizesWith = async (file: string): Promise<unknown[]> => {
    await files.follow(new AccountPod(undefined, {}, { accounts: { file } }).config.listeners);
    return ['old.csv', 'new.csv'].map((each) => files.tables({ file: each })?.size);
  };
  expect(await sizesWith('old.csv')).toEqual([3, undefined]);
  expect(await sizesWith('new.csv')).toEqual([undefined, 1]);
  await files.follow([]);
});
