import { expect, test } from '@jest/globals';
import { readAccounts } from '../../../../src/proxy/accounts/account-table.ts';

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
    const { office, warnings } = await withCell(column, cell);
    expect([office.password, warnings.length]).toEqual([password, count]);
  },
);

test('an unknown column gets a warning', async () => {
  expect((await withCell('maxCals', '2')).warnings).toEqual([
    'a.csv:1: these columns are ignored: "maxcals"',
  ]);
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
])('the cell %j has its numbers', async (cell, numbers) => {
  expect(await withCell('number', cell)).toMatchObject({ office: { numbers }, warnings: [] });
});

test.each(['100-199', '100 101', '4930123400-4930123499', '4,93012E+11', '*', 'none'])(
  'the cell %j gives no number, and a warning',
  async (cell) => {
    const warnings = [expect.stringContaining('a.csv:2: an entry in the column number')];
    expect(await withCell('number', cell)).toMatchObject({ office: { numbers: [] }, warnings });
  },
);
