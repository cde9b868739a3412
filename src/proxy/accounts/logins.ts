import { DEFAULT_REALM, type AccountSettings } from '../../schema/config/account-settings.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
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
} from '../../sip/index.ts';
import type { FloodGuard } from '../admission/flood-guard.ts';
import { accountKeyIn, asBytes, type Account, type Accounts, type AccountTable } from '../base/accounts.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Flow } from '../transport/flow.ts';
import { isOwnNonce, type Nonces } from './nonces.ts';
import { provenAccount } from './passwords.ts';
import type { UsedAnswers } from './used-answers.ts';

const CREDENTIALS = [H.Authorization, H.ProxyAuthorization] as const;

/** Why credentials let a request not in. With `stale`, the sender may answer a new challenge without asking a person. */
type Failure = 'other_account' | 'repeated' | 'stale' | 'wrong';

/** What a request gets that needs an account, and has none. */
export type LoginDemand =
  | { readonly kind: 'challenge'; readonly status: number; readonly headers: readonly HeaderLine[] }
  | { readonly kind: 'no_account_table' | 'other_account' | 'repeated' };

export interface LoginsParts {
  readonly accounts: Accounts;
  readonly config: ProxyConfig;
  readonly floodGuard: FloodGuard;
  readonly nonces: Nonces;
  readonly runtime: Runtime;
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
    if (typeof outcome === 'object') return { request, flow: { ...flow, login: outcome.name } };
    this.#failures.set(request, outcome);
    return { request, flow };
  }

  /** Only one answer of a request counts, so that it cannot carry many guesses. */
  #judge(
    own: readonly DigestAnswer[],
    request: SipMessage,
    flow: Flow,
    { algorithms }: AccountSettings,
  ): Account | Failure {
    const { accounts, nonces, usedAnswers } = this.#parts;
    const table = accounts.tableAt(flow.listener);
    const answer = own.slice(-4).find(({ nonce }) => nonces.isValid(nonce, request, flow));
    if (!answer || !table) return 'stale';
    const isAllowed = ['SHA-256', ...(algorithms ?? ['MD5'])].includes(answer.algorithm);
    // SIPp names only the host.
    const isForRequest = ['', accountKeyIn(request.requestUri)].includes(accountKeyIn(answer.uri));
    const account = isAllowed && isForRequest ? provenAccount(answer, request.method, table) : undefined;
    if (!account) return this.#wrong(request, flow);
    const use = usedAnswers.use(answer.response, request, flow);
    if (use !== 'first') return use === 'reused' ? 'stale' : use;
    return this.#posesAsAnother(account, table, request, flow) ? 'other_account' : account;
  }

  #wrong(request: SipMessage, flow: Flow): Failure {
    const { floodGuard, runtime } = this.#parts;
    runtime.metrics.drops.inc({ reason: 'wrong_password' });
    runtime.decisions.aboutRequest(
      request,
      'refused',
      'the user name, password or realm in the credentials is wrong',
    );
    floodGuard.wrongPassword(flow);
    return 'wrong';
  }

  /** The headers that assert an identity have been removed at such a listener, so From is the only one left. */
  #posesAsAnother(account: Account, table: AccountTable, { from }: SipMessage, { listener }: Flow): boolean {
    const isTrusted = this.#parts.config.listeners.some(({ name, trusted }) => trusted && name === listener);
    return !isTrusted && (table.get(accountKeyIn(uriOf(from))) ?? account) !== account;
  }

  /** A registrar challenges with 401, and a proxy with 407 (RFC 3261 §22). */
  demand(request: SipMessage, flow: Flow, role: 'proxy' | 'registrar'): LoginDemand {
    const { accounts, nonces } = this.#parts;
    const settings = accounts.settingsAt(flow.listener);
    const failure = this.#failures.get(request);
    if (failure === 'other_account' || failure === 'repeated') return { kind: failure };
    if (!settings || !accounts.tableAt(flow.listener)) return { kind: 'no_account_table' };
    const challenge = {
      nonce: nonces.issue(request, flow),
      realm: realmOf(settings),
      stale: failure === 'stale',
    };
    const [status, header] = role === 'proxy' ? [407, H.ProxyAuthenticate] : [401, H.WWWAuthenticate];
    const headers = [...new Set(settings.algorithms ?? ['MD5' as const])].map((algorithm): HeaderLine => [
      header,
      writeChallenge({ ...challenge, algorithm }),
    ]);
    return { kind: 'challenge', status, headers };
  }
}

function realmOf({ realm = DEFAULT_REALM }: AccountSettings): string {
  return asBytes(realm);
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
