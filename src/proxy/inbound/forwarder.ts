import { buildResponse, serverKey, type SipMessage } from '../../sip/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { copyOf } from '../calls/call-writer.ts';
import type { PodMessage } from '../cluster/pod-message.ts';
import { encodeBinding } from '../phones/binding.ts';
import type { ProxyingLayer } from '../proxying/layer.ts';
import type { Flow } from '../transport/flow.ts';
import type { Answers } from './answers.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { PendingRequest } from './pending-request.ts';
import { type RequestLocation, overloaded } from './request-location.ts';
import type { Marks } from './request-marks.ts';

/** When an INVITE is first forwarded again in place of its caller, in ms. The interval doubles, as that of timer A (RFC 3261 §17.1.1.2). */
const FIRST_REPEAT_MS = 500;
/** After an interval of this length, the caller gets 503, in ms. It has waited twice as long by then. */
const LAST_INTERVAL_MS = 16_000;

type Handle = PodMessage & { kind: 'handle' };

/** Dependencies of `Forwarder`. */
export interface ForwarderParts extends ProxyingLayer {
  readonly answers: Answers;
  readonly forwarded: ForwardedRequests;
}

/** Forwards requests to the pods that handle them. */
export class Forwarder {
  readonly #runtime: Runtime;
  readonly #parts: ForwarderParts;

  constructor(runtime: Runtime, parts: ForwarderParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** False if the pod cannot be reached now. */
  forward(to: RequestLocation & { kind: 'pod' }, { request, flow }: PendingRequest, marks: Marks): boolean {
    const { addresses, claims, forwarded, peers } = this.#parts;
    const { binding, call, pod } = to;
    // The Request-URI of a new call may have this pod's address, and the target must not see it.
    if (request.toTag === '' && !addresses.announceTo(pod)) return false;
    const message: Handle = {
      kind: 'handle',
      flow,
      text: request.text,
      ...(call && { record: copyOf(call) }),
      ...(binding && { binding: encodeBinding(binding) }),
      ...(marks.isResumed && { isResumed: true }),
      ...(marks.isLate && { isLate: true }),
    };
    if (this.#mayBeRepeatedElsewhere(request, flow)) this.#sendForCaller(pod, request, message);
    else if (!peers.send(pod, message)) return false;
    this.#runtime.metrics.forwardedMessages.inc();
    if (marks.isResumed) claims.passOn(serverKey(request) ?? '', pod);
    // If the owner dies, only the pod that the request reached first handles it again.
    if (flow.via === undefined) forwarded.add(pod, { request, flow }, this.#runtime.monotonicMs());
    return true;
  }

  /** Whether this is a new INVITE whose retransmission would start a second call, if a Service led it to another pod. */
  #mayBeRepeatedElsewhere(request: SipMessage, { transport, via }: Flow): boolean {
    if (request.method !== 'INVITE' || request.toTag !== '' || transport !== 'UDP') return false;
    return via === undefined && this.#parts.forwarded.podOf(request) === undefined;
  }

  /** Stops the caller's retransmissions with a 100, and repeats the INVITE in its place, since a stream of the mesh may break. */
  #sendForCaller(pod: string, invite: SipMessage, message: Handle): void {
    const { claims, peers, wire } = this.#parts;
    const readMs = this.#runtime.monotonicMs();
    wire.send(message.flow, buildResponse(invite, 100));
    wire.afterSending(() => {
      if (claims.isLate(readMs)) message.isLate = true;
      peers.send(pod, message);
    });
    this.#repeatLater(pod, { request: invite, flow: message.flow }, message, FIRST_REPEAT_MS);
  }

  /** The caller has no timer left, so it must get a final response even if the INVITE gets nowhere. */
  #repeatLater(pod: string, invite: PendingRequest, message: Handle, afterMs: number): void {
    const { answers, forwarded, peers } = this.#parts;
    this.#runtime.wheel.set(afterMs, () => {
      if (!forwarded.isUnanswered(invite.request, pod)) return;
      if (afterMs < LAST_INTERVAL_MS) {
        peers.send(pod, { ...message, isLate: true });
        this.#repeatLater(pod, invite, message, 2 * afterMs);
      } else {
        answers.answer(invite.request, invite.flow, overloaded('unavailable'), true);
      }
    });
  }
}
