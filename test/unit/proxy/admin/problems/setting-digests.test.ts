import { expect, test } from '@jest/globals';
import { readTable } from '../../../../../src/numbers/read-table.ts';
import { tableDigests } from '../../../../../src/proxy/admin/problems/setting-digests.ts';
import { readAccounts } from '../../../../../src/proxy/b2bua/registrar/account-table.ts';
import { sourceOf } from '../../../../../src/schema/routing/number-settings.ts';

const DECK = 'prefix,rate,target\n+49,0.01,a\n';
const ACCOUNTS = 'username,password\nann,first-secret\nbob,second-secret\n';

async function digestsOf({ accounts = ACCOUNTS, folder = 'tables', numbers = DECK }) {
  const [deck, users] = [`${folder}/deck.csv`, `${folder}/accounts.csv`];
  const version = await readTable([{ name: deck, bytes: Buffer.from(numbers) }], 'Rate');
  const { table } = await readAccounts([{ name: users, bytes: Buffer.from(accounts) }], 'realm');
  expect([version.table.size > 0, table.size > 0]).toEqual([true, true]);
  const config = {
    routes: [{}, { numbers: { file: deck } }],
    listeners: [{ name: 'plain' }, { name: 'phones', accounts: { file: users } }],
  };
  const digests = tableDigests(config, new Map([[sourceOf({ file: deck }), version]]), () => table);
  return digests.map(({ digest, path }) => `${path} ${digest}`);
}

test('tables are alike wherever their files are, and whatever their line endings', async () => {
  const other = {
    folder: '/somewhere/else',
    numbers: DECK.replaceAll('\n', '\r\n'),
    accounts: `${ACCOUNTS}\n`,
  };
  expect(await digestsOf(other)).toEqual(await digestsOf({}));
});

test.each([
  ['a further row', { numbers: `${DECK}+43,0.02,a\n` }, /^number table of routes\[1\]/],
  ['another rate', { numbers: DECK.replace('0.01', '0.02') }, /^number table/],
  ['another target', { numbers: DECK.replace(',a', ',b') }, /^number table/],
  ['another password', { accounts: ACCOUNTS.replace('first', 'third') }, /^account table of listener phones/],
])('%s changes the digest of its table', async (_, change, path) => {
  const usual = await digestsOf({});
  expect((await digestsOf(change)).filter((each) => !usual.includes(each))).toEqual([
    expect.stringMatching(path),
  ]);
});
