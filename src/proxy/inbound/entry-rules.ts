import type { SipMessage } from '../../sip/index.ts';
import type { Logins } from '../accounts/logins.ts';
import type { CallSources } from '../admission/call-sources.ts';
import type { RouteTable } from '../routes/routes.ts';
import type { Flow } from '../transport/flow.ts';
import { overloaded, NOT_ALLOWED, type RequestLocation } from './request-location.ts';

const FORBIDDEN: RequestLocation = {
  kind: 'refuse',
  reason: 'forbidden_source',
  answer: { status: 403, rule: 'forbidden_source' },
};

export const OTHER_ACCOUNT: RequestLocation = {
  kind: 'respond',
  answer: { status: 403, rule: 'other_account' },
};

const NO_TABLE: RequestLocation = { kind: 'respond', answer: overloaded('no_account_table') };

export interface EntryRulesParts {
  readonly logins: Logins;
  readonly routes: RouteTable;
  readonly sources: CallSources;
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
   * Undefined if the request may go on. The pod that received a forwarded one has checked it already. A token proves nothing: everyone who
   * was ever called has one.
   */
  refusalOf(request: SipMessage, flow: Flow): RequestLocation | undefined {
    const { logins, routes } = this.#parts;
    const { method, toTag } = request;
    if (toTag !== '' || method === 'OPTIONS' || flow.via !== undefined || this.admits(flow)) return undefined;
    if (!logins.isOfferedAt(flow.listener) || method === 'ACK') return FORBIDDEN;
    const isForPod = method === 'REGISTER' && !routes.find(request, flow);
    return this.challenge(request, flow, isForPod ? 'registrar' : 'proxy');
  }

  /** For a REGISTER without a route and without an account. A source needs one, too, for the pod to be its registrar. */
  unrouted(register: SipMessage, flow: Flow): RequestLocation {
    return this.#parts.logins.isOfferedAt(flow.listener)
      ? this.challenge(register, flow, 'registrar')
      : NOT_ALLOWED;
  }

  /** Asks the sender to log in. */
  challenge(request: SipMessage, flow: Flow, role: 'proxy' | 'registrar'): RequestLocation {
    const demand = this.#parts.logins.demand(request, flow, role);
    if (demand.kind === 'challenge') return { kind: 'challenge', answer: demand };
    if (demand.kind === 'repeated') return { kind: 'drop', reason: 'used_credentials' };
    return demand.kind === 'other_account' ? OTHER_ACCOUNT : NO_TABLE;
  }
}
