import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals';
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

describe('the table of a listener', () => {
  let files;
  const naming = (...names) =>
    names.map((file, index) => ({ name: `l${index}`, accounts: file && { file } }));

  beforeEach(() => {
    writeFileSync(join(directory, 'old.csv'), TABLE);
    writeFileSync(join(directory, 'new.csv'), 'username,password\nonly,secret\n');
    writeFileSync(join(directory, 'bad.csv'), 'username,password\nagent,pass,word\n');
    files = new AccountFiles(new AccountPod(undefined).runtime, directory);
  });

  afterEach(() => files.follow([]));

  test('stays in force until its new file has been read, and ends with the setting', async () => {
    await files.start(naming('old.csv'));
    const reading = files.follow(naming('new.csv'));
    expect(files.tables('l0').size).toBe(3);
    await reading;
    expect(files.tables('l0').size).toBe(1);
    await files.follow(naming(undefined));
    expect([files.tables('l0'), files.missing]).toEqual([undefined, []]);
  });

  test('stays in force through several unusable files, for each listener its own', async () => {
    await files.start(naming('old.csv', 'new.csv'));
    for (const file of ['bad.csv', 'absent.csv']) {
      await files.follow(naming(file, file));
      expect([files.tables('l0').size, files.tables('l1').size, files.missing]).toEqual([3, 1, []]);
      expect(files.refused).toMatchObject([{ file, isOutdated: true }]);
    }
  });

  test.each(['bad.csv', 'absent.csv'])(
    'is missing after a start with %s, until there is a good one',
    async (file) => {
      await files.start(naming(file));
      expect(files.missing).toEqual([expect.stringContaining(file)]);
      await files.follow(naming('new.csv'));
      expect(files.missing).toEqual([]);
    },
  );

  test('is refused, but not missing, if a running pod is given a bad one as its first', async () => {
    await files.start(naming(undefined));
    await files.follow(naming('bad.csv'));
    expect(files).toMatchObject({ missing: [], refused: [{ isOutdated: false }] });
  });
});
