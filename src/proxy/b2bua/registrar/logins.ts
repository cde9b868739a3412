import type { AccountSettings } from '../../../schema/config/account-settings.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import {
  H,
  MessageEdit,
  parseDigestAnswer,
  parseMessage,
  SipMessage,
  uriOf,
  writeChallenge,
  type DigestAnswer,
  type HeaderLine,
} from '../../../sip/index.ts';
import {
  accountKeyIn,
  realmOf,
  type Account,
  type Accounts,
  type AccountTable,
} from '../../base/accounts/accounts.ts';
import type { PasswordStamps } from '../../routing/location/password-stamps.ts';
import type { Answer } from '../requests/responder.ts';
import type { Flow } from '../../transport/flow.ts';
import type { FailedLogins } from './failed-logins.ts';
import type { PasswordGuesses } from './password-guesses.ts';
import { isOwnNonce, type Nonces } from './nonces.ts';
import { accountNamed, provesPassword } from './passwords.ts';
import type { UsedAnswers } from './used-answers.ts';

const CREDENTIALS = [H.Authorization, H.ProxyAuthorization] as const;

/** Why a request with credentials is refused. `login_limit`: its password was not checked. */
export type LoginRefusal = 'login_limit' | 'other_account' | 'repeated' | 'wrong_password';

/** With `stale`, the sender may answer a new challenge without asking a person. */
type Failure = LoginRefusal | 'stale';

export interface LoginsParts {
  readonly accounts: Accounts;
  readonly config: ProxyConfig;
  readonly failedLogins: FailedLogins;
  readonly guesses: PasswordGuesses;
  readonly nonces: Nonces;
  readonly passwordStamps: PasswordStamps;
  readonly usedAnswers: UsedAnswers;
}

/** Checks the passwords of senders at listeners with `accounts`, at the pod that a request reaches first. */
export class Logins {
  readonly #parts: LoginsParts;
  readonly #failures = new WeakMap<SipMessage, Failure>();

  constructor(parts: LoginsParts) {
    this.#parts = parts;
  }

  isOfferedAt(listener: string): boolean {
    return this.#parts.accounts.settingsAt(listener) !== undefined;
  }

  /** The request without the credentials that are for the pods, and its flow with the account that they prove. */
  read(received: SipMessage, flow: Flow): { request: SipMessage; flow: Flow } {
    const settings = this.#parts.accounts.settingsAt(flow.listener);
    const values = CREDENTIALS.flatMap((header) => received.all(header));
    if (!settings || values.length === 0) return { request: received, flow };
    const realm = realmOf(settings);
    const inRealm = values.map(parseDigestAnswer).filter((answer) => answer.realm === realm);
    const own = inRealm.filter(({ nonce }) => isOwnNonce(nonce));
    const request = own.length === 0 ? received : withoutOwnCredentials(received);
    if (inRealm.length === 0 || !mayNeedAccount(request)) return { request, flow };
    const outcome = this.#judge(own, request, flow, settings);
    if (typeof outcome === 'object') return { request, flow: outcome };
    this.#failures.set(request, outcome);
    return { request, flow };
  }

  /**
   * Checks the digest credentials of a request, and returns the flow with its account, or the failure. Only one digest
   * answer of a request is checked, so that it cannot carry many guesses.
   */
  #judge(
    own: readonly DigestAnswer[],
    request: SipMessage,
    flow: Flow,
    settings: AccountSettings,
  ): Flow | Failure {
    const { accounts, failedLogins, guesses, nonces } = this.#parts;
    const table = accounts.tableAt(flow.listener);
    const answer = own.slice(-4).find(({ nonce }) => nonces.isValid(nonce, request, flow));
    if (!answer || !table) return 'stale';
    const account = accountNamed(answer.username, table);
    const attempt = { username: answer.username, account, flow };
    if (!guesses.allows(attempt)) return 'login_limit';
    if (!fits(answer, request, settings) || !provesPassword(answer, request.method, account)) {
      guesses.noteWrong(attempt);
      failedLogins.add(attempt);
      return 'wrong_password';
    }
    failedLogins.clear(attempt);
    if (!this.#mayUseNames(account, table, request, flow)) return 'other_account';
    return this.#logIn(answer, request, { ...flow, login: account.name });
  }

  #logIn({ response }: DigestAnswer, request: SipMessage, flow: Flow): Flow | Failure {
    const { passwordStamps, usedAnswers } = this.#parts;
    const use = usedAnswers.use(response, request, flow);
    if (use !== 'first') return use === 'reused' ? 'stale' : use;
    return request.method === 'REGISTER' ? passwordStamps.stamped(flow) : flow;
  }

  /**
   * Whether an account may use the name in From. At an untrusted listener, From is the only identity to check, since
   * the headers that assert one have been removed.
   */
  #mayUseNames(account: Account, table: AccountTable, { from }: SipMessage, { listener }: Flow): boolean {
    const { accounts, config } = this.#parts;
    const isTrusted = config.listeners.some(({ name, trusted }) => trusted && name === listener);
    return isTrusted || table.mayPresent(account, accountKeyIn(uriOf(from)), accounts.dialingAt(listener));
  }

  /** Why a request's credentials were refused; undefined if it has none for the pods, or they are right or stale. */
  refusalOf(request: SipMessage): LoginRefusal | undefined {
    const failure = this.#failures.get(request);
    return failure === 'stale' ? undefined : failure;
  }

  /**
   * The response that asks a sender to log in: 401 from a registrar, 407 from a proxy (RFC 3261 §22). Undefined while
   * the pod has no table of accounts.
   */
  challenge(request: SipMessage, flow: Flow, role: 'proxy' | 'registrar'): Answer | undefined {
    const { accounts, nonces } = this.#parts;
    const settings = accounts.settingsAt(flow.listener);
    if (!settings || !accounts.tableAt(flow.listener)) return undefined;
    const challenge = {
      nonce: nonces.issue(request, flow),
      realm: realmOf(settings),
      stale: this.#failures.get(request) === 'stale',
    };
    const [status, header] = role === 'proxy' ? [407, H.ProxyAuthenticate] : [401, H.WWWAuthenticate];
    const headers = [...new Set(settings.algorithms ?? ['MD5' as const])].map((algorithm): HeaderLine => [
      header,
      writeChallenge({ ...challenge, algorithm }),
    ]);
    return { status, headers };
  }
}

/**
 * Whether credentials use an accepted algorithm, and are for the user in the Request-URI. They may also name no user,
 * since SIPp names only the host.
 */
function fits(
  { algorithm, uri }: DigestAnswer,
  { requestUri }: SipMessage,
  { algorithms = ['MD5'] }: AccountSettings,
): boolean {
  return (
    ['SHA-256', ...algorithms].includes(algorithm) &&
    ['', accountKeyIn(requestUri)].includes(accountKeyIn(uri))
  );
}

function mayNeedAccount({ method, toTag }: SipMessage): boolean {
  return toTag === '' && method !== 'ACK' && method !== 'CANCEL';
}

function withoutOwnCredentials(request: SipMessage): SipMessage {
  const edit = new MessageEdit(request);
  for (const header of CREDENTIALS)
    edit.setAll(
      header,
      request.all(header).filter((value) => !isOwnNonce(parseDigestAnswer(value).nonce)),
    );
  const edited = parseMessage(edit.toString());
  if (!(edited instanceof SipMessage)) throw new Error('a request without its credentials is malformed');
  return edited;
}
