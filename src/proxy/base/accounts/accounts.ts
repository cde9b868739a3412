import { isLongNumber, type Dialing } from '../../../common/phone-number.ts';
import { unescaped } from '../../../dialog/addresses/uri-number.ts';
import { DEFAULT_REALM, type AccountSettings } from '../../../schema/config/account-settings.ts';
import type { ListenerConfig } from '../../../schema/config/proxy-config.ts';
import { parseUri, splitUser } from '../../../sip/index.ts';
import { numberKeysFor } from './account-numbers.ts';
import type { LiveConfig } from '../live-config.ts';

/** A row of a table of accounts. Its texts have one character for each byte, as messages do; '' stands for an empty cell. */
export interface Account {
  readonly name: string;
  readonly password: string;
  /** MD5 of `name:realm:password`, the same with `name@domain`, and SHA-256 of `name:realm:password`. */
  readonly ha1: string;
  readonly ha1b: string;
  readonly sha256: string;
  readonly maxCalls: number | undefined;
  /** The numbers and prefixes that it may register and present, from `numberKey`. */
  readonly numbers?: readonly string[];
  /** A disabled account has no password. It keeps its name and numbers from being used by others. */
  readonly isDisabled?: true;
}

/** Accounts by their names in lower case. */
export class AccountTable extends Map<string, Account> {
  /** Accounts by the keys of their numbers. If several accounts have the same number, the first one gets it. */
  readonly byNumber: Map<string, Account> = new Map();
  /** Identifies the accounts, whatever their order and the names of their files. */
  checksum = 0;

  /** The account with this name, or else with this number. */
  ownerOf(user: string, dialing: Dialing | undefined): Account | undefined {
    const named = this.get(user);
    if (named || this.byNumber.size === 0) return named;
    return this.byNumber.get(numberKeysFor(user, dialing).find((key) => this.byNumber.has(key)) ?? '');
  }

  /**
   * Whether an account may show this user in From. An account with numbers may show only its name, its numbers and
   * `anonymous`. An account without numbers may show anything but the names and public numbers of other accounts.
   */
  mayPresent(account: Account, user: string, dialing: Dialing | undefined): boolean {
    if (isOwnUser(account, user, dialing)) return true;
    if (this.has(user)) return false;
    if (account.numbers) return user === 'anonymous';
    return !isLongNumber(user) || !this.ownerOf(user, dialing);
  }
}

function isOwnUser({ name, numbers }: Account, user: string, dialing: Dialing | undefined): boolean {
  if (user === name.toLowerCase()) return true;
  return numbers !== undefined && numberKeysFor(user, dialing).some((key) => numbers.includes(key));
}

/** The table that a listener names; undefined while the pod has none. */
export type AccountTables = (listener: string) => AccountTable | undefined;

/** The accounts of each listener. */
export class Accounts {
  readonly #tables: AccountTables;
  #listeners: ReadonlyMap<string, ListenerConfig> = new Map();

  constructor(live: LiveConfig, tables: AccountTables = () => undefined) {
    this.#tables = tables;
    live.follow(['listeners'], ({ listeners }) => {
      this.#listeners = new Map(
        listeners.flatMap((listener) =>
          [...(listener.formerNames ?? []), listener.name].map((name) => [name, listener] as const),
        ),
      );
    });
  }

  /** Undefined if the listener has no accounts. */
  settingsAt(listener: string): AccountSettings | undefined {
    return this.#listeners.get(listener)?.accounts;
  }

  /** How the accounts of a listener write numbers. */
  dialingAt(listener: string): Dialing | undefined {
    return this.#listeners.get(listener)?.dialing;
  }

  tableAt(listener: string): AccountTable | undefined {
    return this.settingsAt(listener) && this.#tables(listener);
  }

  /** The account of a flow or leg, as the table has it now. */
  of({ listener, login }: { listener: string; login?: string | undefined }): Account | undefined {
    return login ? this.tableAt(listener)?.get(login.toLowerCase()) : undefined;
  }

  /** Whether the user of a URI is the name or a number of the account that has logged in. */
  owns(sender: { listener: string; login?: string | undefined }, user: string): boolean {
    if (user === sender.login?.toLowerCase()) return true;
    const account = this.of(sender);
    return account !== undefined && isOwnUser(account, user, this.dialingAt(sender.listener));
  }

  /** The key of the account that gets the calls for a name or number. The table of this listener has the numbers. */
  keyFor(user: string, listener: string): string {
    return this.tableAt(listener)?.ownerOf(user, this.dialingAt(listener))?.name.toLowerCase() ?? user;
  }
}

/** The digest realm with one character for each byte, as in parsed messages. */
export function realmOf({ realm = DEFAULT_REALM }: AccountSettings): string {
  return asBytes(realm);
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
