import type { SipMessage } from '../../../sip/index.ts';
import type { LoginRefusal, Logins } from '../registrar/logins.ts';
import type { CallSources } from '../admission/call-sources.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { SourceHosts } from '../../transport/dns/source-hosts.ts';
import type { TargetHosts } from '../../transport/dns/target-hosts.ts';
import type { Flow } from '../../transport/flow.ts';
import { overloaded, NOT_ALLOWED, type RequestLocation } from './request-location.ts';

const FORBIDDEN: RequestLocation = {
  kind: 'refuse',
  reason: 'forbidden_source',
  answer: { status: 403, rule: 'forbidden_source' },
};

/** The sender may be the host of a name that has no address yet. After a 503 it tries another pod, but not after a 403. */
const UNRESOLVED: RequestLocation = {
  kind: 'refuse',
  reason: 'forbidden_source',
  answer: overloaded('unresolved_source'),
};

export const OTHER_ACCOUNT: RequestLocation = {
  kind: 'respond',
  answer: { status: 403, rule: 'other_account' },
};

const NO_TABLE: RequestLocation = { kind: 'respond', answer: overloaded('no_account_table') };

/**
 * The outcome of each failed login. A wrong password gets no further challenge, which many devices would answer at once
 * with the same password.
 */
const LOGIN_REFUSALS: Readonly<Record<LoginRefusal, RequestLocation>> = {
  login_limit: { kind: 'refuse', reason: 'login_limit', answer: { status: 403, rule: 'login_limit' } },
  other_account: OTHER_ACCOUNT,
  repeated: { kind: 'drop', reason: 'used_credentials' },
  wrong_password: {
    kind: 'refuse',
    reason: 'wrong_password',
    answer: { status: 403, rule: 'wrong_password' },
  },
};

export interface EntryRulesParts {
  readonly logins: Logins;
  readonly routes: RouteTable;
  readonly sourceHosts: SourceHosts;
  readonly sources: CallSources;
  readonly targetHosts: TargetHosts;
}

/** Who may send requests outside dialogs: the sources of a listener, and its accounts. */
export class EntryRules {
  readonly #parts: EntryRulesParts;

  constructor(parts: EntryRulesParts) {
    this.#parts = parts;
  }

  admits(flow: Flow): boolean {
    return flow.login !== undefined || this.#parts.sources.admits(flow);
  }

  /**
   * The refusal or challenge for a request outside dialogs, or undefined if it may go on. A forwarded request was
   * checked by the pod that received it. A token in the request does not admit it, since everyone who was ever called
   * has one.
   */
  refusalOf(request: SipMessage, flow: Flow): RequestLocation | undefined {
    const { method, toTag } = request;
    if (toTag !== '' || method === 'OPTIONS' || flow.via !== undefined) return undefined;
    const refusal = this.#parts.logins.refusalOf(request);
    if (refusal) return LOGIN_REFUSALS[refusal];
    return this.admits(flow) ? undefined : this.#forStranger(request, flow);
  }

  #forStranger(request: SipMessage, flow: Flow): RequestLocation {
    const { logins, routes, sourceHosts, targetHosts } = this.#parts;
    const { method } = request;
    if (!logins.isOfferedAt(flow.listener) || method === 'ACK')
      return sourceHosts.unresolvedAt(flow.listener, targetHosts).size > 0 ? UNRESOLVED : FORBIDDEN;
    const isForPod = method === 'REGISTER' && !routes.find(request, flow);
    return this.challenge(request, flow, isForPod ? 'registrar' : 'proxy');
  }

  /**
   * The answer to a REGISTER without a route and without a login. Even an allowed source has to log in for the pod to
   * be its registrar.
   */
  unrouted(register: SipMessage, flow: Flow): RequestLocation {
    return this.#parts.logins.isOfferedAt(flow.listener)
      ? this.challenge(register, flow, 'registrar')
      : NOT_ALLOWED;
  }

  /** Asks the sender to log in. */
  challenge(request: SipMessage, flow: Flow, role: 'proxy' | 'registrar'): RequestLocation {
    const answer = this.#parts.logins.challenge(request, flow, role);
    return answer ? { kind: 'challenge', answer } : NO_TABLE;
  }
}
