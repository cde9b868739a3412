import { AccountTable } from '../../../../src/proxy/base/accounts/accounts.ts';
import { LOGIN } from '../endpoints/login.ts';
import { accountsOf, type PeerPlan } from '../peers/peer-plan.ts';
import { SERVICE } from '../sip-network.ts';
import type { Stage } from './stage.ts';

/** So often the phones register, in ms. That also stands for the new connection that they open when theirs has ended. */
const REGISTER_MS = 4_000;

/** The settings of the phones' listener. Servers with a public address send there, too. */
export const WITH_ACCOUNTS = { sources: ['198.51.100.0/24'], accounts: { file: 'accounts.csv' } };

/** The accounts of the phones, and of the devices among these peers. */
export function accountTableWith(peers: readonly PeerPlan[]): AccountTable {
  const row = { password: LOGIN.password, ha1: '', ha1b: '', sha256: '', maxCalls: 1_000 };
  return new AccountTable(
    [LOGIN.username, ...peers.flatMap(accountsOf)].map((name) => [name, { ...row, name }]),
  );
}

export const ACCOUNT_TABLE = accountTableWith([]);

/** Keeps the phones registered at the pods, where servers call them, until the people fall silent. */
export function keepRegistered(stage: Stage): void {
  const { network, run } = stage;
  if (run.people.areSilent) return;
  if (stage.scenario.traits.has('onlyListens') && run.people.phones.registered.has(LOGIN.username)) return;
  run.people.phones.register(LOGIN.username, SERVICE, 'pods.test');
  network.after(REGISTER_MS, () => keepRegistered(stage));
}
