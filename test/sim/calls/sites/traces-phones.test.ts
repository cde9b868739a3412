import { expect, it } from '@jest/globals';
import { addressOf, PHONES } from '../sip-network.ts';
import { SiteWorld } from './site-world.ts';

const routes = [{ from: 'public', to: 'pbx', via: 'trunk', match: { methods: ['REGISTER'] } }];
const accounts = ['alice', 'bob', 'carol', 'dave', 'erin'];

it('Trace 81: phones register in a partitioned site, wherever their shards are', async () => {
  const run = await SiteWorld.start({ settings: { routes } });
  const { phones } = run.calls.people;
  run.cut('fra');
  await run.run(8_000);
  for (const account of accounts) phones.register(account, addressOf('A', PHONES));
  await run.run(1_000);
  expect([...phones.registered].sort()).toEqual(accounts);
});

it('Trace 81: phones register although only a third site hears the owner of their shard', async () => {
  const run = await SiteWorld.start({ settings: { routes } });
  const { phones } = run.calls.people;
  run.cut('fra');
  run.calls.world.network.healSites('fra', 'par');
  await run.run(8_000);
  for (const account of accounts) phones.register(account, addressOf('A', PHONES));
  await run.run(8_000);
  expect([...phones.registered].sort()).toEqual(accounts);
});
