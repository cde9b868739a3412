import { TokenBucket } from '../../../common/token-bucket.ts';
import { SIP_PORT } from '../../../common/transport.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SourceTable } from '../../base/source-table.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { LegService } from '../../calls/leg-service.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { SharedConnections } from '../../cluster/flows/shared-connections.ts';
import type { KeepAlivePings } from '../../routing/location/keep-alive-pings.ts';
import { acceptsInvite, isValidResponse } from '../../transactions/responses.ts';
import type { Flow } from '../../transport/flow.ts';
import type { NamedSources } from '../../transport/named-sources.ts';

/**
 * How many responses are forwarded per second: from all strangers together, and from one, since anyone can send a
 * response that names another pod. The sources that the config names share a higher limit, since behind one address all
 * responses of a trunk may reach one pod.
 */
export const MAX_PER_SECOND = { total: 500, source: 100, named: 5_000 } as const;
/** Longer responses are not forwarded. */
export const MAX_BYTES = 16_000;
const BURST_MS = 1_000;

export interface MisroutedResponsesParts {
  readonly addresses: ClusterAddresses;
  readonly calls: Calls;
  readonly keepAlivePings: KeepAlivePings;
  readonly mesh: MeshView;
  readonly named: NamedSources;
  readonly messenger: PodMessenger;
  readonly legService: LegService;
  readonly sharedConnections: SharedConnections;
}

/**
 * Forwards responses that belong to another pod. A request to an endpoint may appear to come from the Service through which that endpoint
 * called. The endpoint then responds to the Service, which may lead to another pod by now (design §5). The same
 * happens to a response over a new connection (RFC 3261 §18.2.2), and behind a NAT that all pods share.
 */
export class MisroutedResponses {
  readonly #runtime: Runtime;
  readonly #parts: MisroutedResponsesParts;
  readonly #total: TokenBucket;
  readonly #named: TokenBucket;
  readonly #bySource = new SourceTable<TokenBucket>();

  constructor(runtime: Runtime, parts: MisroutedResponsesParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#named = new TokenBucket(MAX_PER_SECOND.named, runtime.monotonicMs(), BURST_MS);
    this.#total = new TokenBucket(MAX_PER_SECOND.total, runtime.monotonicMs(), BURST_MS);
  }

  /** Takes a response that matches no transaction here. It answers a keep-alive of this pod, or is forwarded; false if it is dropped. */
  forward(response: SipMessage, flow: Flow): boolean {
    return this.#parts.keepAlivePings.receive(response) || this.#forwardByVia(response, flow);
  }

  /** Sends a response to the pods that its top Via may stand for. */
  #forwardByVia(response: SipMessage, flow: Flow): boolean {
    const { addresses, sharedConnections } = this.#parts;
    const { text, via } = response;
    if (!via || text.length > MAX_BYTES) return false;
    const port = via.port ?? SIP_PORT;
    const isAmbiguous = addresses.isAmbiguous(via.host, port);
    if (!(isAmbiguous || addresses.has(via.host, port)) || !this.#admits(flow)) return false;
    if (flow.via !== undefined)
      // The response was forwarded here because this pod was the gateway of its request, and so is named in the Via.
      return sharedConnections.passBack(response, flow) || this.#acknowledge(response);
    if (!isAmbiguous) return this.#sendTo(addresses.podAt(via.host, port), response, flow);
    this.#acknowledge(response);
    return this.#sendToAll(response, flow);
  }

  /**
   * Sends a response to the pod that its Via names. If that process is gone, the response may be for the next owner,
   * which owes the ACK of a 2xx, or has sent the CANCEL. It then goes to all pods, since a response names no shard.
   */
  #sendTo(pod: string | undefined, response: SipMessage, flow: Flow): boolean {
    const { mesh, messenger } = this.#parts;
    const isSent = pod !== undefined && messenger.send(pod, { kind: 'handle', flow, text: response.text });
    if (isSent) this.#runtime.metrics.forwardedMessages.inc();
    if (response.method === 'CANCEL' && !mesh.isAlive(pod ?? '')) return this.#sendToAll(response, flow);
    return (
      isSent || this.#acknowledge(response) || (acceptsInvite(response) && this.#sendToAll(response, flow))
    );
  }

  #sendToAll({ text }: SipMessage, flow: Flow): boolean {
    const { mesh, messenger } = this.#parts;
    const { length } = mesh.alivePods();
    messenger.broadcast({ kind: 'handle', flow, text });
    if (length > 0) this.#runtime.metrics.forwardedMessages.inc();
    return length > 0;
  }

  /** Acknowledges a 2xx to an INVITE of a former owner; false if it is none, or its call is not here. */
  #acknowledge(response: SipMessage): boolean {
    const { calls, legService } = this.#parts;
    if (!acceptsInvite(response) || !isValidResponse(response)) return false;
    const { callId, fromTag, toTag } = response;
    const call = calls.findByTags({ callId, fromTag: toTag, toTag: fromTag });
    if (call?.phase.name !== 'up') return false;
    legService.acknowledgeInstead(call, call.record.legs[0].remoteTag === toTag ? 0 : 1, response);
    return true;
  }

  #admits(flow: Flow): boolean {
    const nowMs = this.#runtime.monotonicMs();
    if (this.#parts.named.has(flow)) {
      const hasRoom = this.#named.has(nowMs);
      if (hasRoom) this.#named.take(nowMs);
      return hasRoom;
    }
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
