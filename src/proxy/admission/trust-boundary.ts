import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { HeaderFilter, type SipMessage } from '../../sip/index.ts';

type TrustConfig = Pick<ProxyConfig, 'listeners' | 'topologyHiding'>;

/** Removes what endpoints outside the trust domain must not assert (RFC 3325 §5), before anything else reads it. */
export class TrustBoundary {
  #untrusted: ReadonlySet<string> = new Set();
  #filter = new HeaderFilter([]);

  replace({ listeners, topologyHiding }: TrustConfig): void {
    this.#untrusted = new Set(listeners.filter(({ trusted }) => !trusted).map(({ name }) => name));
    this.#filter = new HeaderFilter(topologyHiding.untrustedHeaders);
  }

  /** The message as the pod may use it. */
  admit(message: SipMessage, listener: string): SipMessage {
    return this.#untrusted.has(listener) ? this.#filter.apply(message) : message;
  }
}
