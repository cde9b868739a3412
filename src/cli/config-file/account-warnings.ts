import { printable } from '../../common/printable.ts';
import type { Account, AccountTable } from '../../proxy/base/accounts/accounts.ts';

const EXAMPLE_PASSWORDS: readonly string[] = ['a-long-random-password', 'another-long-password'];
/** Most accounts that one warning names. */
const MAX_NAMED = 3;

/** The accounts of a listener, and the absolute path of their table. */
export interface ListenerAccounts {
  readonly listener: string;
  readonly path: string;
  readonly table: AccountTable;
}

/** One line for each table with public passwords, and for each pair of tables that share a name. */
export function accountWarnings(listeners: readonly ListenerAccounts[]): string[] {
  const tables = listeners.filter(
    ({ path }, index) => listeners.findIndex((each) => each.path === path) === index,
  );
  return tables.flatMap((one, index) => [
    ...publicPasswords(one),
    ...tables.slice(index + 1).flatMap((other) => sharedNames(one, other)),
  ]);
}

function publicPasswords({ listener, table }: ListenerAccounts): string[] {
  const open = [...table.values()].filter(({ password }) => EXAMPLE_PASSWORDS.includes(password));
  if (open.length === 0) return [];
  return [
    `listener ${listener}: the passwords of the examples are public, so anybody can log in as ${namesOf(open)}: make your own with "openssl rand -hex 16"`,
  ];
}

function sharedNames(one: ListenerAccounts, other: ListenerAccounts): string[] {
  const shared = [...one.table.values()].filter(({ name }) => other.table.get(name.toLowerCase()));
  if (shared.length === 0) return [];
  return [
    `listeners ${one.listener} and ${other.listener} have different tables of accounts, and both have ${namesOf(shared)}. A name means one account on all listeners, so one customer can get the calls of the other: use different names`,
  ];
}

function namesOf(accounts: readonly Account[]): string {
  const names = accounts.slice(0, MAX_NAMED).map(({ name }) => Buffer.from(name, 'latin1').toString());
  const more = accounts.length > MAX_NAMED ? ` and ${accounts.length - MAX_NAMED} more` : '';
  return printable(names.join(', ')) + more;
}
