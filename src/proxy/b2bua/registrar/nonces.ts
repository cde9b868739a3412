import { canonicalHost } from '../../../common/ip-address.ts';
import { areEqualSecrets } from '../../../runtime/equal-secrets.ts';
import { H, parseUri, uriOf, uriParam, type SipMessage } from '../../../sip/index.ts';
import { accountKeyIn } from '../../base/accounts/accounts.ts';
import type { TokenKeys } from '../../base/keys.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Flow } from '../../transport/flow.ts';

/** How long a challenge can be answered, and how far the clocks of two pods may differ, in ms. */
export const NONCE_MS = 30_000;

/** The form of a nonce: the time in ms and four random digits, and then two signatures of equal length. */
const NONCE = /^(rh([\da-z]{1,11})-[\da-f]{4})([\da-f]+)$/;

/** Whether a nonce looks like those of the pods. A registrar behind them may have the same realm. */
export function isOwnNonce(nonce: string): boolean {
  return NONCE.test(nonce);
}

/**
 * Makes nonces that any pod can check without state. Credentials cover only the method and a URI, so the nonce signs what else must not
 * change: the source address, the Call-ID, the users and Path. A second signature covers the Contacts at other hosts than the source.
 * An answer may drop those, since many clients learn their public address from the challenge (RFC 3581 §9).
 */
export class Nonces {
  readonly #runtime: Runtime;
  readonly #tokens: TokenKeys;
  readonly #startedMs: number;

  constructor(runtime: Runtime, tokens: TokenKeys) {
    this.#runtime = runtime;
    this.#tokens = tokens;
    this.#startedMs = runtime.monotonicMs();
  }

  issue(request: SipMessage, flow: Flow): string {
    const stamp = `rh${this.#nowMs.toString(36)}-${this.#runtime.random.hex(4)}`;
    return (
      stamp + this.#sign(stamp, request, flow) + this.#signContacts(stamp, foreignContacts(request, flow))
    );
  }

  /**
   * Whether a nonce was issued for this request, and is fresh. A nonce from before the start of this process is
   * refused, since the process does not know which answers were used then.
   */
  isValid(nonce: string, request: SipMessage, flow: Flow): boolean {
    const [, stamp = '', time = '', signatures = ''] = NONCE.exec(nonce) ?? [];
    const ageMs = this.#nowMs - parseInt(time, 36);
    const longestMs = Math.min(NONCE_MS, this.#runtime.monotonicMs() - this.#startedMs + 1);
    if (!(ageMs >= -NONCE_MS && ageMs <= longestMs)) return false;
    const ofRequest = this.#sign(stamp, request, flow);
    const foreign = foreignContacts(request, flow);
    return foreign.length === 0
      ? areEqualSecrets(signatures.slice(0, ofRequest.length), ofRequest)
      : areEqualSecrets(signatures, ofRequest + this.#signContacts(stamp, foreign));
  }

  get #nowMs(): number {
    return Math.max(0, Math.floor(this.#runtime.wallMs() + this.#runtime.clock.offsetMs()));
  }

  /**
   * Signs what must not change between a challenged request and its retry. Of the Request-URI only the user is signed,
   * since its host may be that of the pod, and so differ in the retry.
   */
  #sign(stamp: string, request: SipMessage, { address }: Flow): string {
    const { callId, from, method, requestUri, to } = request;
    const users = [requestUri, uriOf(from), uriOf(to)].map(accountKeyIn);
    const contactUsers = [...new Set(request.list(H.Contact).map(uriOf).map(accountKeyIn))];
    const signed = ['nonce', stamp, address, method, callId, users, contactUsers, request.list(H.Path)];
    return this.#tokens.digestOf(JSON.stringify(signed));
  }

  #signContacts(stamp: string, contacts: readonly string[]): string {
    return this.#tokens.digestOf(JSON.stringify(['contacts', stamp, contacts]));
  }
}

/** The Contacts of a request that may lead to another host than its source. */
function foreignContacts(request: SipMessage, { address }: Flow): string[] {
  const isSource = (uri: string): boolean =>
    canonicalHost(parseUri(uri)?.host ?? '') === address && uriParam(uri, 'maddr') === undefined;
  return request
    .list(H.Contact)
    .map(uriOf)
    .filter((uri) => !isSource(uri));
}
