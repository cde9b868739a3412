// Sends requests over the mesh to the pod that has to handle them, and accepts the requests that other pods send here.
// For a new request, it also takes over the caller's retransmissions, and answers 503 if the other pod does not
// respond.

import type { FrameRange } from '../../../mesh/protocol/index.ts';
import { buildResponse, clientKey, serverKey, type SipMessage } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { copyOf } from '../../calls/call-writer.ts';
import type { RequestClaims } from '../../calls/ringing/request-claims.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { PodMessage } from '../../cluster/pod-message.ts';
import type { RemoteTransactions } from '../../cluster/remote-transactions.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { encodeBinding } from '../../routing/location/binding.ts';
import type { Phones } from '../../routing/location/phones.ts';
import type { CallSharing } from '../admission/call-sharing.ts';
import type { RequestMarks } from '../requests/request-marks.ts';
import { beginsCall, type Responder } from '../requests/responder.ts';
import type { ServerEntry } from '../../transactions/handles.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Wire } from '../../transport/wire.ts';
import { ForwardedTwice } from './forwarded-twice.ts';
import { keyOf, type ForwardedRequests } from './forwarded-requests.ts';
import { canGoElsewhere, POD_WAIT_MS, type PendingRequest } from './pending-request.ts';
import { type RequestLocation, overloaded } from './request-location.ts';

/**
 * How soon an INVITE is first forwarded again in place of its caller's retransmission, in ms. The interval doubles,
 * like that of timer A (RFC 3261 §17.1.1.2).
 */
const FIRST_REPEAT_MS = 500;
/** After this time the caller gets 503 in any case, in ms. No pod holds a new request for so long. */
const LONGEST_WAIT_MS = 12_000;

type Handle = PodMessage & { kind: 'handle' };

/** What a pod sends along with a request that it forwards. */
export type ForwardedWith = Pick<Handle, 'binding' | 'isLate' | 'isResumed' | 'waitedMs'>;

export interface ForwarderParts {
  readonly addresses: ClusterAddresses;
  readonly claims: RequestClaims;
  readonly forwarded: ForwardedRequests;
  readonly marks: RequestMarks;
  readonly mesh: MeshView;
  readonly messenger: PodMessenger;
  readonly phones: Phones;
  readonly siteReach: SiteReach;
  readonly remote: RemoteTransactions;
  readonly responder: Responder;
  readonly sharing: CallSharing;
  readonly stalled: StalledPods;
  readonly wire: Wire;
}

/** Forwards requests to the pods that handle them, and takes those of other pods. */
export class Forwarder {
  readonly #runtime: Runtime;
  readonly #parts: ForwarderParts;
  readonly #forwardedTwice: ForwardedTwice;
  /** For each request, the boot id of the process to which it was last forwarded. */
  readonly #boots = new WeakMap<SipMessage, string>();

  constructor(runtime: Runtime, parts: ForwarderParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#forwardedTwice = new ForwardedTwice(parts.stalled, runtime.monotonicMs);
  }

  /** Forwards a request to a pod. Returns false if the pod cannot be reached now. */
  forward(to: RequestLocation & { kind: 'pod' }, { request, flow }: PendingRequest): boolean {
    const { addresses, claims, forwarded, mesh } = this.#parts;
    const { pod } = to;
    if (forwarded.size > 0) forwarded.noteRepeat(request, this.#runtime.monotonicMs());
    if (mesh.isStuck(pod) && mesh.isStuckTowards(pod)) return false;
    // The other pod must know this pod's addresses first: the Request-URI of a new call may have one, which the target
    // must not see.
    if (request.toTag === '' && !addresses.announceTo(pod)) return false;
    const message = this.#write(to, request, flow);
    const at = { stream: mesh.streamTo(pod), frame: mesh.framesTo(pod) + 1 };
    if (!this.#send(pod, request, message)) return false;
    this.#count(to, flow);
    if (message.isResumed === true) claims.passOn(serverKey(request) ?? '', pod);
    else this.#boots.set(request, mesh.bootOf(pod));
    // If the owner dies, only the pod that the request reached first handles it again.
    if (flow.via === undefined) forwarded.add(pod, { request, flow }, this.#runtime.monotonicMs(), at);
    else if (beginsCall(request)) claims.noteForwarded(serverKey(request) ?? '', pod);
    else this.#forwardedTwice.add(request, pod);
    return true;
  }

  #count({ passedOn }: RequestLocation & { kind: 'pod' }, flow: Flow): void {
    this.#runtime.metrics.forwardedMessages.inc();
    if (passedOn) this.#parts.sharing.count(flow, passedOn);
  }

  /**
   * Notes what the pod `from` knows of a message that it has forwarded. Returns false if the message is a request of
   * this pod that has come back too late, and is to be dropped.
   */
  accept(from: string, { flow, request: message }: PendingRequest, sent: ForwardedWith): boolean {
    const { forwarded, marks, phones } = this.#parts;
    const { binding, isResumed = false } = sent;
    const hasReturned = message.isRequest && flow.via === undefined;
    if (hasReturned && !forwarded.takeBack(message, from, isResumed, this.#runtime.monotonicMs())) {
      this.#runtime.metrics.drops.inc({ reason: 'returned_late' });
      return false;
    }
    if (binding) phones.received(message, binding);
    marks.add(message, sent);
    if (message.isRequest) this.#forgetFormerPod(message, from, isResumed);
    return true;
  }

  /**
   * Forgets which pod had a request's transaction, if that is outdated. A pod that forwards a request has no
   * transaction for it, and neither has the former pod of a resumed request. If the request were sent back there as a
   * retransmission, it would circle between the two. This pod's own claim to a new call is kept.
   */
  #forgetFormerPod(request: SipMessage, from: string, isResumed: boolean): void {
    const { mesh, remote } = this.#parts;
    if (remote.size === 0) return;
    const key = serverKey(request) ?? '';
    const pod = remote.podOf(key);
    if (pod === from || (isResumed && (request.toTag !== '' || pod !== mesh.pod))) remote.delete(key);
  }

  /** Whether an earlier request of the same sender may still wait at another pod than `pod`. */
  hasEarlierElsewhere(request: SipMessage, pod: string): boolean {
    const { forwarded } = this.#parts;
    if (this.#forwardedTwice.hasEarlierElsewhere(request, pod)) return true;
    return (
      forwarded.size > 0 &&
      forwarded.hasEarlierElsewhere(request, pod, this.#runtime.monotonicMs(), this.#parts)
    );
  }

  /**
   * Tells the pod that has forwarded a request that its transaction is here. An INVITE that has failed is also remembered, since that
   * pod's further copies may outlast the transaction.
   */
  confirm(pod: string, request: SipMessage, { key, tx }: ServerEntry): void {
    if (beginsCall(request) && tx.state === 'confirmed') this.#parts.claims.reserve(key);
    this.#parts.messenger.send(pod, { kind: 'copied', key: clientKey(request) ?? '' });
  }

  /**
   * The requests to locate again, because a pod that counted as dead `isBack` or is given up. If this pod is the
   * partitioned one, some are left out: the other pod most likely goes on with what it has begun, and answers from its
   * own socket where it can.
   */
  leftOpenBy(pod: string, isBack: boolean): PendingRequest[] {
    const { forwarded, mesh, siteReach } = this.#parts;
    if (isBack) return forwarded.unansweredAt(pod);
    const open = forwarded.take(pod, this.#runtime.monotonicMs());
    if (open.length === 0 || !mesh.silentPods().includes(pod)) return open;
    const isPartitioned = !mesh.hearsMajority();
    const mayBeAlive = isPartitioned || !siteReach.isNear(pod);
    return open.filter(({ flow, hasProvisional, request }) => {
      const isAnsweredThere =
        hasProvisional && flow.transport === 'UDP' && siteReach.isSameHost(flow.address, mesh.pod, pod);
      if (isPartitioned && isAnsweredThere) return false;
      if (!mayBeAlive || !beginsCall(request)) return true;
      // The call is refused instead of started again, since its callee may be ringing, and must not be called twice.
      this.#parts.responder.answer(request, flow, overloaded('unavailable'), true);
      return false;
    });
  }

  /** The requests to locate again, because `pod` has declared their frames expired. That pod has not had them. */
  takeExpired(pod: string, frames: FrameRange): PendingRequest[] {
    const { forwarded, mesh } = this.#parts;
    const expired = forwarded.takeExpired(pod, mesh.streamTo(pod), frames, this.#runtime.monotonicMs());
    for (const { request } of expired) this.#boots.delete(request);
    return expired;
  }

  /** Whether another pod than `pod` has claimed a new call. The copy that `pod` has got is then only a retransmission. */
  hasRival(pod: string, request: SipMessage): boolean {
    const claimant = this.#parts.remote.podOf(serverKey(request) ?? '');
    return beginsCall(request) && claimant !== undefined && claimant !== pod;
  }

  #write({ binding, call, pod }: RequestLocation & { kind: 'pod' }, request: SipMessage, flow: Flow): Handle {
    const { forwarded, marks, mesh } = this.#parts;
    const former = forwarded.podOf(request);
    // A request is not marked as resumed for a process that has had it, which knows best whether it has carried it out.
    // Only over UDP does its transaction last long enough to absorb a copy.
    const hasHadIt =
      this.#boots.get(request) === mesh.bootOf(pod) || (former === pod && flow.transport !== 'UDP');
    return {
      kind: 'handle',
      flow,
      text: request.text,
      ...(call && { record: copyOf(call) }),
      ...(binding && { binding: encodeBinding(binding) }),
      ...(marks.isResumed(request) && !hasHadIt && { isResumed: true }),
      ...((former !== undefined || marks.checkLate(request)) && { isLate: true }),
      ...(request.method === 'BYE' && { waitedMs: marks.waitedMsOf(request) }),
      ...(flow.via === undefined && keyOf(request) !== undefined && { mayExpire: true }),
    };
  }

  #send(pod: string, request: SipMessage, message: Handle): boolean {
    const { forwarded, messenger } = this.#parts;
    const { transport, via } = message.flow;
    const isWatched = via === undefined && canGoElsewhere(request) && forwarded.podOf(request) !== pod;
    if (isWatched && request.method === 'INVITE' && transport === 'UDP')
      this.#sendForCaller(pod, request, message);
    else if (!messenger.send(pod, message)) return false;
    if (isWatched) this.#watch(pod, request, message);
    return true;
  }

  /**
   * Sends the caller a 100, and then forwards its INVITE. The 100 stops the caller's retransmissions, which would start
   * a second call if a Kubernetes Service led one to another pod.
   */
  #sendForCaller(pod: string, invite: SipMessage, message: Handle): void {
    const { marks, wire } = this.#parts;
    const readMs = this.#runtime.monotonicMs();
    wire.send(message.flow, buildResponse(invite, 100));
    wire.afterSending(() => {
      if (marks.checkLate(invite, this.#runtime.monotonicMs() - readMs)) message.isLate = true;
      this.#sendCopy(pod, invite, message);
    });
  }

  #sendCopy(pod: string, invite: SipMessage, message: Handle): void {
    const { forwarded, mesh, messenger } = this.#parts;
    if (messenger.send(pod, message)) forwarded.noteCopy(invite, mesh.framesTo(pod));
  }

  /**
   * Retransmits a forwarded INVITE in place of its caller, since a stream of the mesh may break, and answers 503 to a
   * request that gets no response. If the other pod is responsive, it may be holding the request, and gets more time.
   */
  #watch(pod: string, request: SipMessage, message: Handle): void {
    const { forwarded, responder, stalled } = this.#parts;
    const { lag, wheel } = this.#runtime;
    let limitMs = POD_WAIT_MS;
    const check = (waitedMs: number): void => {
      if (!forwarded.isUnanswered(request, pod)) return;
      if (waitedMs >= limitMs) {
        forwarded.giveUp(request);
        responder.answer(request, message.flow, overloaded('unavailable'), true);
        return;
      }
      if (waitedMs === FIRST_REPEAT_MS)
        stalled.wait(pod, (hasAnswered) => {
          if (hasAnswered) limitMs = LONGEST_WAIT_MS;
        });
      if (request.method === 'INVITE') this.#sendCopy(pod, request, { ...message, isLate: true });
      const intervalMs = Math.min(waitedMs + FIRST_REPEAT_MS, limitMs - waitedMs);
      // The caller waits through the stalls of this pod, so they count. But a response may wait in the sockets.
      wheel.set(intervalMs, () => {
        lag.afterInput(check.bind(undefined, waitedMs + intervalMs));
      });
    };
    wheel.set(FIRST_REPEAT_MS, check, FIRST_REPEAT_MS);
  }
}
