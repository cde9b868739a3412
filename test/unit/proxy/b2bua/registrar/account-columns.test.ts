import { expect, test } from '@jest/globals';
import { readAccounts } from '../../../../../src/proxy/b2bua/registrar/account-table.ts';

async function read(text) {
  const { problems, table, warnings } = await readAccounts(
    [{ name: 'a.csv', bytes: Buffer.from(text) }],
    'rehome',
  );
  expect(problems.lines).toEqual([]);
  return { office: table.get('office'), names: [...table.keys()], warnings: warnings.lines };
}

const withCell = (column, cell) => read(`username,password,${column}\noffice,secret,"${cell}"`);

test.each([
  ['enabled', 'Yes', 'secret', 0],
  ['is_active', 't', 'secret', 0],
  ['status', 'active', 'secret', 0],
  ['status', '', 'secret', 0],
  ['disabled', 'FALSE', 'secret', 0],
  ['blocked', 'NULL', 'secret', 0],
  ['enabled', 'WAHR', 'secret', 0],
  ['enabled', 'VRAI', 'secret', 0],
  ['State', 'California', 'secret', 0],
  ['Account Status', 'Suspended', '', 0],
  ['State', 'locked', '', 0],
  ['enabled', 'FALSCH', '', 0],
  ['enabled', 'no', '', 0],
  ['Active', '0', '', 0],
  ['enabled', 'f', '', 0],
  ['status', 'Suspended', '', 0],
  ['disabled', 'x', '', 0],
  ['enabled', '', '', 1],
  ['status', 'unpaid', '', 1],
])(
  'with %s = "%s", an account has the password "%s" and %i warnings',
  async (column, cell, password, count) => {
    const { office, warnings } = await read(
      `username,password,${column}\noffice,secret,"${cell}"\nother,secret,active`,
    );
    expect([office.password, warnings.length]).toEqual([password, count]);
  },
);

test('an unknown column gets a warning', async () => {
  expect((await withCell('maxCals', '2')).warnings).toEqual([
    'a.csv:1: these columns are ignored: "maxcals"',
  ]);
});

test.each(['Expires', 'valid_until', 'allowed_ip', 'call-limit'])(
  'the column %s refuses the table',
  async (name) => {
    const bytes = Buffer.from(`username,password,${name}\noffice,secret,1`);
    const { problems } = await readAccounts([{ name: 'a.csv', bytes }], 'rehome');
    expect(problems.lines).toEqual([expect.stringMatching(/^a\.csv:2: .* seems to restrict accounts/)]);
  },
);

test.each([
  [
    'username,password,billing\noffice,secret,paid\nagent,secret,Suspended',
    'a.csv:3: the column "billing" seems to restrict',
  ],
  ['username,password,valid from\noffice,secret,2099-01-01', 'the column "valid from" seems to restrict'],
  ['extension,password,secret\n201,1234,long-and-random', 'the column "password" has a second password'],
  ['username,password,enabled\noffice,secret,igaz\nagent,secret,no', 'no account would be enabled'],
])('the table %j is refused', async (text, why) => {
  expect(
    (await readAccounts([{ name: 'a.csv', bytes: Buffer.from(text) }], 'rehome')).problems.text,
  ).toContain(why);
});

test.each([
  'username,password,expires,allowed ip\noffice,secret,never,',
  'username,password,valid from,voicemail\noffice,secret,2020-01-01,disabled',
  'username,password,secret\noffice,,secret',
  'username,password,maxCalls\noffice,secret,10\nTotal,1,10',
])('no cell of %j changes who may call', async (text) => {
  expect(await read(text)).toMatchObject({ names: ['office'], office: { password: 'secret' } });
});

test('accounts may all be disabled in clear words, and one may be called total', async () => {
  expect((await withCell('enabled', 'no')).office.isDisabled).toBe(true);
  expect((await read('username,password\ntotal,long-and-random')).names).toEqual(['total']);
});

test('a row that is commented out is no account, but a password may begin with #', async () => {
  expect((await read('username,password\n#office,secret')).names).toEqual([]);
  expect((await read('id,username,password\n#7,office,secret')).names).toEqual([]);
  expect((await read('password,username\n#secret,office')).names).toEqual(['office']);
});

test.each([
  ['+49 (0)30 123-456', ['4930123456']],
  ['4930123456 4930123457', ['4930123456', '4930123457']],
  ['+49 30 123456 +49 30 123457', ['4930123456', '4930123457']],
  ['100, 101;102\n2*', ['100', '101', '102', '2*']],
  ['100,101,102,103', ['100', '101', '102', '103']],
  ['+49301234500-599', ['493012345XX']],
  ['100-199; 4930123400-4930123499', ['1XX', '49301234XX']],
  ['+49 30 1234500 to +49 30 1234519', ['4930123450X', '4930123451X']],
  ['030 12345[00-99]', ['03012345XX']],
  ['+49 30 12345xx', ['493012345XX']],
  ['tel:+4930123456', ['4930123456']],
  ['49,301,234,567', ['49301234567']],
])('the cell %j has its numbers', async (cell, numbers) => {
  expect(await withCell('number', cell)).toMatchObject({ office: { numbers }, warnings: [] });
});

test.each(['100 101', '4,93012E+11', '4930123456,00', '4930123499 to 4930123400', '*', '*97', 'none'])(
  'the cell %j gives no number, and a warning',
  async (cell) => {
    const warnings = [expect.stringContaining('a.csv:2: an entry in the column number')];
    expect(await withCell('number', cell)).toMatchObject({ office: { numbers: [] }, warnings });
  },
);

test.each([
  ['+49 30 123450-78', 'may be a range or one number'],
  ['493,012,345,678', 'may be one number or a list'],
])('the doubtful cell %j refuses the table', async (cell, problem) => {
  const bytes = Buffer.from(`username,password,number\noffice,secret,"${cell}"`);
  const { problems } = await readAccounts([{ name: 'a.csv', bytes }], 'rehome');
  expect(problems.lines).toEqual([expect.stringContaining(problem)]);
});

test.each(['1001.0', '1,001', '1 001', '1.001'])('the username %j gets a warning', async (name) => {
  const { warnings } = await read(`username,password\n"${name}",secret`);
  expect(warnings).toEqual([expect.stringContaining('formatted the username as a number')]);
});
