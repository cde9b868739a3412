import { TokenBucket } from '../../common/token-bucket.ts';
import { SIP_PORT } from '../../common/transport.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { SourceTable } from '../base/source-table.ts';
import type { Calls } from '../calls/call-table.ts';
import type { OwnRequests } from '../calls/own-requests.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { Peers } from '../cluster/peers.ts';
import { acceptsInvite, isValidResponse } from '../transactions/responses.ts';
import type { Flow } from '../transport/flow.ts';

/** Responses that are forwarded per second, of all sources and of one: anyone can send a response that names another pod. */
export const MAX_PER_SECOND = { total: 500, source: 100 } as const;
/** Longer responses are not forwarded. */
export const MAX_BYTES = 8_000;
const BURST_MS = 1_000;

export interface MisroutedResponsesParts {
  readonly addresses: ClusterAddresses;
  readonly calls: Calls;
  readonly peers: Peers;
  readonly requests: OwnRequests;
}

/**
 * Forwards responses that belong to another pod. A request to an endpoint may appear to come from the Service through which that endpoint
 * called. The endpoint then responds to the Service, which may lead to another pod by now (design §5).
 */
export class MisroutedResponses {
  readonly #runtime: Runtime;
  readonly #parts: MisroutedResponsesParts;
  readonly #total: TokenBucket;
  readonly #bySource = new SourceTable<TokenBucket>();

  constructor(runtime: Runtime, parts: MisroutedResponsesParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#total = new TokenBucket(MAX_PER_SECOND.total, runtime.monotonicMs(), BURST_MS);
  }

  /** Sends a response that matches no request here to the pod that its top Via names; false if it is dropped. */
  forward(response: SipMessage, flow: Flow): boolean {
    const { addresses, peers } = this.#parts;
    const { text, via } = response;
    if (!via || text.length > MAX_BYTES) return false;
    const port = via.port ?? SIP_PORT;
    const pod = flow.via === undefined ? addresses.podAt(via.host, port) : undefined;
    if (pod === undefined)
      return acceptsInvite(response) && addresses.has(via.host, port) && this.#acknowledge(response, flow);
    if (flow.transport !== 'UDP' || !this.#admits(flow)) return false;
    const isSent = peers.send(pod, { kind: 'handle', flow, text });
    if (isSent) this.#runtime.metrics.forwardedMessages.inc();
    return isSent;
  }

  /** The process that has sent the INVITE is gone, so the owner of the call owes the ACK. A response does not name its shard. */
  #acknowledge(success: SipMessage, flow: Flow): boolean {
    const { calls, peers, requests } = this.#parts;
    if (!isValidResponse(success) || !this.#admits(flow)) return false;
    const { callId, fromTag, text, toTag } = success;
    const call = calls.findByTags({ callId, fromTag: toTag, toTag: fromTag });
    if (call?.phase.name !== 'up') {
      if (flow.via === undefined) peers.broadcast({ kind: 'handle', flow, text });
      return false;
    }
    requests.acknowledgeInstead(call, call.record.legs[0].remoteTag === toTag ? 0 : 1, success);
    return true;
  }

  #admits(flow: Flow): boolean {
    const nowMs = this.#runtime.monotonicMs();
    if (!this.#total.has(nowMs)) return false;
    const source = this.#bySource.use(
      flow.address,
      () => new TokenBucket(MAX_PER_SECOND.source, nowMs, BURST_MS),
    );
    if (!source.has(nowMs)) return false;
    source.take(nowMs);
    this.#total.take(nowMs);
    return true;
  }
}
