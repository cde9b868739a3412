import { printable } from '../../../common/printable.ts';
import type { AccountTable } from '../../base/accounts/accounts.ts';

/** Most accounts that one message names. */
const MAX_NAMED = 3;

/** A table of accounts, and its file or directory: as the config names it, and as an absolute path. */
export interface NamedTable {
  readonly name: string;
  readonly path: string;
  readonly table: AccountTable | undefined;
}

/** Why a table cannot be used beside those of other listeners; undefined if it shares no name with them. */
export function sharedNamesProblem(
  { name, path, table }: NamedTable,
  others: Iterable<NamedTable>,
): string | undefined {
  for (const other of others) {
    if (other.path === path) continue;
    const shared = [...(table ?? [])].filter(([key]) => other.table?.has(key));
    if (shared.length === 0) continue;
    const names = shared
      .slice(0, MAX_NAMED)
      .map(([, account]) => Buffer.from(account.name, 'latin1').toString());
    const more = shared.length > MAX_NAMED ? ` and ${shared.length - MAX_NAMED} more` : '';
    return `${name} and ${other.name} both have ${printable(names.join(', '))}${more}. A name means one account on all listeners, so one customer could get the calls of the other: use different names, or give both listeners the same table`;
  }
  return undefined;
}
