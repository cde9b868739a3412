import { buildResponse, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { copyOf } from '../calls/replicator.ts';
import type { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import type { Peers } from '../cluster/peers.ts';
import type { NewCallPlacement } from '../cluster/placement.ts';
import type { PodMessage } from '../cluster/pod-message.ts';
import { encodeBinding } from '../phones/binding.ts';
import type { Flow, Send } from '../transport/flow.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { PendingRequest } from './pending-request.ts';
import type { RequestLocation } from './request-location.ts';

/** When an INVITE is forwarded again in place of its caller, in ms: as by timer A (RFC 3261 §17.1.1.2). */
const REPEAT_AFTER_MS = [500, 1_500, 3_500, 7_500];

/** Dependencies of `Forwarder`. */
export interface ForwarderParts {
  readonly addresses: ClusterAddresses;
  readonly forwarded: ForwardedRequests;
  readonly peers: Peers;
  readonly placement: NewCallPlacement;
  readonly send: Send;
}

/** Forwards requests to the pods that handle them. */
export class Forwarder {
  readonly #runtime: Runtime;
  readonly #parts: ForwarderParts;

  constructor(runtime: Runtime, parts: ForwarderParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** False if the pod cannot be reached now. `isResumed`: see `PodMessage`. */
  forward(
    to: RequestLocation & { kind: 'pod' },
    { request, flow }: PendingRequest,
    isResumed: boolean,
  ): boolean {
    const { addresses, forwarded, peers } = this.#parts;
    const { binding, call, pod } = to;
    // The Request-URI of a new call may have this pod's address, and the target must not see it.
    if (request.toTag === '') addresses.announceTo(pod);
    const message: PodMessage = {
      kind: 'handle',
      flow,
      text: request.text,
      ...(call && { record: copyOf(call) }),
      ...(binding && { binding: encodeBinding(binding) }),
      ...(isResumed && { isResumed }),
    };
    if (!peers.send(pod, message)) return false;
    this.#runtime.metrics.forwardedMessages.inc();
    // If the owner dies, only the pod that the request reached first handles it again.
    if (flow.via !== undefined) return true;
    if (this.#mayBeRepeatedElsewhere(request, flow)) this.#repeatForCaller(pod, request, message);
    forwarded.add(pod, { request, flow }, this.#runtime.monotonicMs());
    return true;
  }

  /** Whether this is a new INVITE at a pod that is about to leave its Service: a retransmission would start a second call at another pod. */
  #mayBeRepeatedElsewhere(request: SipMessage, { transport }: Flow): boolean {
    const { forwarded, placement } = this.#parts;
    if (request.method !== 'INVITE' || request.toTag !== '' || transport !== 'UDP') return false;
    return placement.isHandingOver() && forwarded.podOf(request) === undefined;
  }

  /** Stops the caller's retransmissions with a 100, and repeats the INVITE in its place, since a stream of the mesh may break. */
  #repeatForCaller(pod: string, invite: SipMessage, message: PodMessage & { kind: 'handle' }): void {
    const { forwarded, peers, send } = this.#parts;
    send(message.flow, buildResponse(invite, 100));
    for (const afterMs of REPEAT_AFTER_MS)
      this.#runtime.wheel.set(afterMs, () => {
        if (forwarded.isUnanswered(invite, pod)) peers.send(pod, message);
      });
  }
}
