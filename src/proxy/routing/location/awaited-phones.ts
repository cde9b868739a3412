import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat, uriOf, userAtHost, type SipMessage } from '../../../sip/index.ts';
import { accountKeyIn } from '../../base/accounts/accounts.ts';
import { ABSENT_MS } from '../../cluster/flows/shared-connections.ts';
import type { Flow } from '../../transport/flow.ts';

const MAX_PHONES = 20_000;
const MAX_NAME_LENGTH = 256;
/**
 * How many REGISTERs of an awaited phone get priority: enough for two attempts, each with a challenge. The number is
 * bounded, since anyone can put the name of a phone into To.
 */
export const PASSES = 4;

/**
 * The phones that have lost their flow during a call, at any pod. Such a call has no signalling until its phone has registered again, so an
 * overloaded pod takes that REGISTER before new requests. PJSIP waits five minutes after a 503.
 */
export class AwaitedPhones {
  /** The passes that each address of record has left. */
  readonly #passes: BoundedMap<string, { left: number }>;

  constructor(monotonicMs: () => number) {
    this.#passes = new BoundedMap({ count: MAX_PHONES, age: { ms: ABSENT_MS, nowMs: monotonicMs } });
  }

  add(aor: string): void {
    if (aor.length <= MAX_NAME_LENGTH) this.#passes.set(flat(aor.toLowerCase()), { left: PASSES });
  }

  /** Whether a request is the REGISTER of an awaited phone with a pass left. If so, the pass is used up. */
  takePass({ method, to }: SipMessage, { login }: Flow): boolean {
    if (method !== 'REGISTER' || this.#passes.size === 0) return false;
    const uri = uriOf(to);
    const passes = [login ?? accountKeyIn(uri), userAtHost(uri)]
      .map((name) => this.#passes.get(name.toLowerCase()))
      .find((each) => each !== undefined && each.left > 0);
    if (passes) passes.left--;
    return passes !== undefined;
  }
}
