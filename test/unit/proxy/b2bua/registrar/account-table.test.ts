import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { accountsAt } from '../../../../../src/proxy/b2bua/registrar/account-files.ts';
import { readAccounts, type ReadAccounts } from '../../../../../src/proxy/b2bua/registrar/account-table.ts';

const HA1 = '0123456789abcdef0123456789abcdef';

function read(content: Buffer | string): Promise<ReadAccounts> {
  return readAccounts([{ name: 'a.csv', bytes: Buffer.from(content) }], 'sip.example');
}

test.each([
  ['plain', 'username,password,maxCalls\n0301,"a,b é",5\n'],
  [
    'with a title and semicolons',
    '\ufeffCustomers;;\r\n\r\nUser Name;Password;Max Calls\r\n="0301";a,b é;5,0\r\n;;\r\n',
  ],
  ['in UTF-16', Buffer.from('\ufeffusername\tpassword\tmaxCalls\r\n0301\ta,b é \t5', 'utf16le')],
  [
    'with Windows-1252 in a column that is ignored',
    Buffer.concat([
      Buffer.from('username;password;maxCalls;name\n0301;a,b é;5;'),
      Buffer.from('Müller', 'latin1'),
    ]),
  ],
])('a table is read %s', async (_name, content) => {
  const { problems, table } = await read(content);
  expect(problems.lines).toEqual([]);
  expect([...table.values()]).toMatchObject([
    { name: '0301', password: Buffer.from('a,b é').toString('latin1'), maxCalls: 5 },
  ]);
});

test.each([
  ['a password', 'username,password\noffice,secret\nshop,café\n', 'a.csv:3: column 2'],
  ['a username', 'username,password\nbüro,secret\n', 'a.csv:2: column 1'],
  [
    'the name of a column that disables',
    'username,password,blocked\xa0\nshop,secret,yes\n',
    'a.csv:1: column 3',
  ],
])('a table with Windows-1252 in %s is refused at that line', async (_what, text, place) => {
  const { problems } = await read(Buffer.from(text, 'latin1'));
  expect(problems.lines[0]).toBe(`${place} has a character that is not UTF-8: save the file as UTF-8`);
});

test('an export of subscriber is read, and of two users with one name, that of the realm counts', async () => {
  const rows = [
    'id\tusername\tdomain\tpassword\tha1\tha1b',
    `1\tbob\tother.example\tx\t${HA1}\t${HA1}`,
    `2\tbob\tsip.example\tNULL\t${HA1}\t\\N`,
    '3\teve\tsip.example\t\t\t',
  ];
  const { problems, table, warnings } = await read(rows.join('\n'));
  expect(table.get('bob')).toMatchObject({ password: '', ha1: HA1, ha1b: '' });
  expect([problems.lines, warnings.lines]).toEqual([
    [],
    ['a.csv:4: the account has no password, and cannot log in'],
  ]);
});

test.each([
  ['bob,hunter2', /has no header/],
  ['username,password\nbob,hunter2\nBob,hunter2', /a.csv:3: an earlier row has the same username/],
  ['username,password\nbob,hun,ter2', /a.csv:2: the row has more cells/],
  ['username,password\n,hunter2', /no username/],
  ['username,password\n4.93E+11,hunter2', /rounded the username/],
  ['username,ha1\nbob,hunter2', /ha1 must be 32/],
  ['username,password,maxCalls\nbob,5,hunter2', /maxCalls must be a whole number/],
  ['username,password,maxCalls\nbob,x,1.000', /maxCalls must be a whole number/],
])('%j is refused without its cells', async (content, problem) => {
  const { text } = (await read(content)).problems;
  expect(text).toMatch(problem);
  expect(text).not.toMatch(/hun|ter2/);
});

test('a directory stands for its files that are not hidden', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'rehome-accounts-'));
  const empty = await accountsAt({ file: '.' }, directory);
  for (const name of ['a', 'b', '.old']) writeFileSync(join(directory, name), `username,password\n${name},x`);
  const { table } = await accountsAt({ file: '.' }, directory);
  rmSync(directory, { recursive: true });
  expect([empty.problems.text, ...table.keys()]).toEqual(['. has no files', 'a', 'b']);
});

test('the column extension has the login, unless there is a column for that', async () => {
  expect([...(await read('extension,secret\n201,s3cret')).table.keys()]).toEqual(['201']);
  expect([...(await read('extension,username,secret\n201,bob,s3cret')).table.keys()]).toEqual(['bob']);
});

test('an account with a password of the manual cannot log in, and the others can', async () => {
  const { table } = await read('username,password\noffice,a-long-random-password\nshop,s3cret');
  expect([...table.values()]).toMatchObject([{ password: '', isDisabled: true }, { password: 's3cret' }]);
});
