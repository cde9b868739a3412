import { unescaped } from '../../dialog/uri-number.ts';
import type { AccountSettings } from '../../schema/config/account-settings.ts';
import { parseUri, splitUser } from '../../sip/index.ts';
import type { LiveConfig } from './live-config.ts';

/** A row of a table of accounts. Its texts have one character for each byte, as messages do; '' stands for an empty cell. */
export interface Account {
  readonly name: string;
  readonly password: string;
  /** MD5 of `name:realm:password`, the same with `name@domain`, and SHA-256 of the former. */
  readonly ha1: string;
  readonly ha1b: string;
  readonly sha256: string;
  readonly maxCalls: number | undefined;
}

/** Accounts by their names in lower case. */
export type AccountTable = ReadonlyMap<string, Account>;

/** The table that a listener names; undefined while the pod has none. */
export type AccountTables = (listener: string) => AccountTable | undefined;

/** The accounts of each listener. */
export class Accounts {
  readonly #tables: AccountTables;
  #settings: ReadonlyMap<string, AccountSettings> = new Map();

  constructor(live: LiveConfig, tables: AccountTables = () => undefined) {
    this.#tables = tables;
    live.follow(['listeners'], ({ listeners }) => {
      this.#settings = new Map(
        listeners.flatMap(({ accounts, formerNames = [], name }) =>
          accounts ? [...formerNames, name].map((each) => [each, accounts] as const) : [],
        ),
      );
    });
  }

  /** Undefined if the listener has no accounts. */
  settingsAt(listener: string): AccountSettings | undefined {
    return this.#settings.get(listener);
  }

  tableAt(listener: string): AccountTable | undefined {
    return this.settingsAt(listener) && this.#tables(listener);
  }

  /** The account of a flow or leg, as the table has it now. */
  of({ listener, login }: { listener: string; login?: string | undefined }): Account | undefined {
    return login ? this.tableAt(listener)?.get(login.toLowerCase()) : undefined;
  }
}

/** A text of a config or table with one character for each byte of its UTF-8. */
export function asBytes(text: string): string {
  return Buffer.from(text).toString('latin1');
}

/** The key in a table for a name in the config. */
export function accountKey(name: string): string {
  return asBytes(name.trim()).toLowerCase();
}

/** The key in a table for the user of a URI. */
export function accountKeyIn(uri: string): string {
  return unescaped(splitUser(parseUri(uri)?.user ?? '')[0] ?? '');
}

/** The key under which the calls of an account are counted; no route or target has it. */
export function limitKeyOf(login: string): string {
  return `@${login.toLowerCase()}`;
}
