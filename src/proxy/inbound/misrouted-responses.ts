import { TokenBucket } from '../../common/token-bucket.ts';
import { SIP_PORT } from '../../common/transport.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { SourceTable } from '../base/source-table.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { Peers } from '../cluster/peers.ts';
import type { Flow } from '../transport/flow.ts';

/** Responses that are forwarded per second, of all sources and of one: anyone can send a response that names another pod. */
export const MAX_PER_SECOND = { total: 500, source: 100 } as const;
/** Longer responses are not forwarded. */
export const MAX_BYTES = 8_000;
const BURST_MS = 1_000;

/** Dependencies of `MisroutedResponses`. */
export interface MisroutedResponseParts {
  readonly addresses: ClusterAddresses;
  readonly peers: Peers;
}

/**
 * Forwards responses that belong to another pod. A request to an endpoint may appear to come from the Service through which that endpoint
 * called. The endpoint then responds to the Service, which may lead to another pod by now (design §5).
 */
export class MisroutedResponses {
  readonly #runtime: Runtime;
  readonly #parts: MisroutedResponseParts;
  readonly #total: TokenBucket;
  readonly #bySource = new SourceTable<TokenBucket>();

  constructor(runtime: Runtime, parts: MisroutedResponseParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#total = new TokenBucket(MAX_PER_SECOND.total, runtime.monotonicMs(), BURST_MS);
  }

  /** Sends a response that matches no request here to the pod that its top Via names; false if it is not sent. */
  forward({ text, via }: SipMessage, flow: Flow): boolean {
    if (!via || flow.transport !== 'UDP' || flow.via !== undefined || text.length > MAX_BYTES) return false;
    const pod = this.#parts.addresses.podAt(via.host, via.port ?? SIP_PORT);
    const nowMs = this.#runtime.monotonicMs();
    if (pod === undefined || !this.#total.has(nowMs)) return false;
    const source = this.#bySource.use(
      flow.address,
      () => new TokenBucket(MAX_PER_SECOND.source, nowMs, BURST_MS),
    );
    if (!source.has(nowMs) || !this.#parts.peers.send(pod, { kind: 'handle', flow, text })) return false;
    source.take(nowMs);
    this.#total.take(nowMs);
    this.#runtime.metrics.forwardedMessages.inc();
    return true;
  }
}
