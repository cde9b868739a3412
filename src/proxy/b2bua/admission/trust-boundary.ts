import { HeaderFilter, withoutVerstat, type SipMessage } from '../../../sip/index.ts';
import type { LiveConfig } from '../../base/live-config.ts';

/** Removes what endpoints outside the trust domain must not assert (RFC 3325 §5), before anything else reads it. */
export class TrustBoundary {
  #untrusted: ReadonlySet<string> = new Set();
  #filter = new HeaderFilter([]);

  constructor(live: LiveConfig) {
    live.follow(['listeners', 'topologyHiding'], ({ listeners, topologyHiding }) => {
      this.#untrusted = new Set(listeners.filter(({ trusted }) => !trusted).map(({ name }) => name));
      this.#filter = new HeaderFilter(topologyHiding.untrustedHeaders);
    });
  }

  /** The message as the pod may use it. */
  admit(message: SipMessage, listener: string): SipMessage {
    return this.#untrusted.has(listener) ? withoutVerstat(this.#filter.apply(message)) : message;
  }
}
