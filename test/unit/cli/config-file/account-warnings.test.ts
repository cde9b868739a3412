import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { ROOT } from '../../../../scripts/repository.ts';
import { runPlan } from '../../../../src/cli/plan/command.ts';
import { checkAccountFiles } from '../../../../src/cli/config-file/named-files-check.ts';
import { runCommand } from '../../../../src/cli/run-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'rehome-accounts-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function warningsOf(...files) {
  const listeners = files.map((file, index) => ({ name: `in${index}`, accounts: { file } }));
  return (await checkAccountFiles({ listeners }, join(folder, 'config.yaml'), Infinity)).warnings;
}

test('--check warns about the passwords of the example', async () => {
  expect(await warningsOf(join(ROOT, 'examples/recipes/accounts.csv'))).toEqual([
    expect.stringContaining('anybody can log in as office, agent'),
  ]);
});

test('--check warns about a name in two tables, but not about one table on two listeners', async () => {
  writeFileSync(join(folder, 'one.csv'), 'username,password\nBüro,first\nshop,second\n');
  writeFileSync(join(folder, 'other.csv'), 'username,password\nbüro,third\n');
  expect(await warningsOf('one.csv', './one.csv', 'other.csv')).toEqual([
    expect.stringMatching(/^listeners in0 and in2 .* both have Büro\./),
  ]);
});

test.each([
  ['examples/static/edge-0.yaml', 'file: accounts.csv'],
  ['examples/local.yaml', 'secretName: accounts'],
])('plan accepts %s with accounts, and says that strangers can call', async (example, table) => {
  const file = join(folder, 'open.yaml');
  writeFileSync(
    file,
    readFileSync(join(ROOT, example), 'utf8').replace('sources: [any],', `$& accounts: { ${table} },`),
  );
  let errors = '';
  const output = { stdout: { write: () => true }, stderr: { write: (text) => (errors += text) } };
  expect(await runCommand('plan', (line) => runPlan(line, output, 0), ['-f', file], output)).toBe(0);
  expect(errors).toContain('strangers can call');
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
