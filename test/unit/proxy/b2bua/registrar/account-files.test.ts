import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { AccountFiles } from '../../../../../src/proxy/b2bua/registrar/account-files.ts';
import { H } from '../../../../../src/sip/index.ts';
import { until } from '../../../../integration/mesh/mesh-cluster.ts';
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

  test('is refused while the table of another listener has one of its names', async () => {
    writeFileSync(join(directory, 'new.csv'), 'username,password\nOffice,other\n');
    await files.start(naming('old.csv'));
    await files.follow(naming('old.csv', 'new.csv', './old.csv'));
    expect(files.tables('l1')).toBeUndefined();
    expect(files.refused).toMatchObject([
      { file: 'new.csv', why: expect.stringContaining('both have Office') },
    ]);
    writeFileSync(join(directory, 'old.csv'), 'username,password\nagent,secret\n');
    await until('the second reading', () => files.tables('l1') !== undefined);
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

  test.each(['', '\r\n,\r\n', '(0 rows)\n', '# no rows\n'])(
    'stays in force if an export has only its header and %j',
    async (rest) => {
      writeFileSync(join(directory, 'empty.csv'), `username,password\n${rest}`);
      await files.start(naming('old.csv'));
      await files.follow(naming('empty.csv'));
      expect(files.tables('l0').size).toBe(3);
      expect(files.refused).toEqual([
        { file: 'empty.csv', why: 'empty.csv has no accounts', isOutdated: true },
      ]);
    },
  );

  test('is refused, but not missing, after a start without accounts', async () => {
    writeFileSync(join(directory, 'empty.csv'), 'username,password\n');
    await files.start(naming('empty.csv'));
    expect(files).toMatchObject({ missing: [], refused: [{ isOutdated: false }] });
  });

  test('may lock everybody out by disabling all accounts', async () => {
    writeFileSync(join(directory, 'closed.csv'), 'username,password,enabled\noffice,secret,no\n');
    await files.start(naming('old.csv'));
    await files.follow(naming('closed.csv'));
    expect([files.tables('l0').get('office').isDisabled, files.refused]).toEqual([true, []]);
  });

  test('may have an empty file among others, but none that becomes empty', async () => {
    const write = (name, rows) => writeFileSync(join(directory, 'parts', name), `username,password\n${rows}`);
    mkdirSync(join(directory, 'parts'));
    for (const [name, rows] of Object.entries({ a: 'one,secret', b: 'two,secret', c: '' })) write(name, rows);
    await files.start(naming('parts'));
    expect(files.refused).toEqual([]);
    write('b', '');
    await until('the refusal', () => files.refused.length > 0);
    expect([files.tables('l0').size, files.refused[0].why]).toEqual([2, 'parts/b has no accounts']);
  });

  test('is refused, but not missing, if a running pod is given a bad one as its first', async () => {
    await files.start(naming(undefined));
    await files.follow(naming('bad.csv'));
    expect(files).toMatchObject({ missing: [], refused: [{ isOutdated: false }] });
  });
});
