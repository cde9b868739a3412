import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { ROOT } from '../../../../scripts/repository.ts';
import { checkAccountFiles } from '../../../../src/cli/config-file/named-files-check.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-accounts-'));
afterAll(() => rmSync(folder, { recursive: true }));

function check(...files) {
  const listeners = files.map((file, index) => ({ name: `in${index}`, accounts: { file } }));
  return checkAccountFiles({ listeners }, join(folder, 'config.yaml'), Infinity);
}

test('--check says that the accounts of the example are disabled', async () => {
  const { readings, warnings } = await check(join(ROOT, 'examples/recipes/accounts.csv'));
  expect(readings).toContain('2 accounts for listener in0, of which 2 disabled');
  expect(warnings[0]).toContain('the password is a public one');
});

test('--check refuses a name in two tables, but not one table on two listeners', async () => {
  writeFileSync(join(folder, 'one.csv'), 'username,password\nBüro,first\nshop,second\n');
  writeFileSync(join(folder, 'other.csv'), 'username,password\nbüro,third\n');
  expect((await check('one.csv', './one.csv', 'other.csv')).problems).toMatchObject([
    {
      path: 'listeners[2].accounts.file',
      message: expect.stringMatching(/^other.csv and one.csv both have büro\./),
    },
  ]);
});

test('--check shows how a table was read, and what its numbers restrict', async () => {
  const rows = 'Login;Secret;Number;Active;Note\nalice;s3cret;030 1234500-599;yes;\nbob;s3cret;;no;';
  writeFileSync(join(folder, 'numbers.csv'), rows);
  const listeners = [{ name: 'public', trusted: false, accounts: { file: 'numbers.csv' } }];
  const { readings } = await checkAccountFiles({ listeners }, join(folder, 'config.yaml'), Infinity);
  expect(readings.split('\n')).toEqual([
    'numbers.csv: 2 accounts for listener public, of which 1 disabled',
    '  column 1 "login": login',
    '  column 2 "secret": password',
    '  column 3 "number": the only numbers that the account may use',
    '  column 4 "active": whether the account is enabled',
    '  column 5 "note": not read',
    '  the column number restricts 1 account: a REGISTER for another number gets 403; a call with another number in From gets 403, also an emergency call',
    '  for example, line 2 has 03012345XX',
    '  the listener has no dialing, so a national number does not match its international form',
    '',
  ]);
});

test('--check refuses a table without accounts', async () => {
  writeFileSync(join(folder, 'empty.csv'), 'username,password\n');
  const listeners = [{ name: 'public', accounts: { file: 'empty.csv' } }];
  const { problems } = await checkAccountFiles({ listeners }, join(folder, 'config.yaml'), Infinity);
  expect(problems).toMatchObject([{ message: 'empty.csv has no accounts' }]);
});
