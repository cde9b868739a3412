import { createHash } from 'node:crypto';
import { realmOf, type Account, type Accounts } from '../../base/accounts/accounts.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Flow } from '../../transport/flow.ts';

export interface PasswordStampsParts {
  readonly accounts: Accounts;
  readonly tokens: TokenKeys;
}

/**
 * Ties a binding to the password that has made it. A stamp is a keyed digest and the id of its key, so the copies of a binding on other
 * pods and on disks do not help to guess the password.
 */
export class PasswordStamps {
  readonly #parts: PasswordStampsParts;
  /** The last stamp of each row of a table, since all bindings are checked every few seconds. */
  readonly #known = new WeakMap<Account, string>();

  constructor(parts: PasswordStampsParts) {
    this.#parts = parts;
  }

  /** The flow with the stamp that its account has now; the same object if that changes nothing. */
  stamped(flow: Flow): Flow {
    if (flow.login === undefined) return flow;
    const passwordStamp = this.#stampOf(flow, this.#parts.tokens.ids[0] ?? '');
    return passwordStamp === undefined || passwordStamp === flow.passwordStamp
      ? flow
      : { ...flow, passwordStamp };
  }

  /** Whether a flow has a stamp that can be compared. The key of a stamp may have left the ring. */
  isReadable({ passwordStamp }: Flow): boolean {
    return passwordStamp !== undefined && this.#parts.tokens.ids.includes(keyIn(passwordStamp));
  }

  /** Whether the account of a flow still exists, is enabled, and has the same password. True without an account, or while its table is missing. */
  isCurrent(flow: Flow): boolean {
    const { accounts } = this.#parts;
    const { listener, login, passwordStamp = '' } = flow;
    if (login === undefined || !accounts.tableAt(listener)) return true;
    const account = accounts.of(flow);
    if (!account || account.isDisabled) return false;
    return !this.isReadable(flow) || passwordStamp === this.#stampOf(flow, keyIn(passwordStamp));
  }

  #stampOf(flow: Flow, keyId: string): string | undefined {
    const { accounts, tokens } = this.#parts;
    const [account, settings] = [accounts.of(flow), accounts.settingsAt(flow.listener)];
    if (!account || !settings) return undefined;
    const known = this.#known.get(account);
    if (known !== undefined && keyIn(known) === keyId) return known;
    const stamp = `${tokens.digestOf(`password ${secretOf(account, realmOf(settings))}`, keyId)} ${keyId}`;
    this.#known.set(account, stamp);
    return stamp;
  }
}

function keyIn(stamp: string): string {
  return stamp.slice(stamp.indexOf(' ') + 1);
}

/** The hash that a stamp is made from. It stays the same if a table replaces a password by its `ha1`. */
function secretOf({ ha1, name, password, sha256 }: Account, realm: string): string {
  if (password === '') return ha1 || sha256;
  return createHash('md5').update(`${name}:${realm}:${password}`, 'latin1').digest('hex');
}
