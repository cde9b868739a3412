// The part of locating a request that picks a pod: the owner of a shard, the pod that had an earlier copy of the
// request, or the pod that placement chooses for a new call. If no pod can take the request yet, it is held.

import { type SipMessage, cancelKey, serverKey } from '../../../sip/index.ts';
import type { CallRoom } from '../admission/call-room.ts';
import type { CallSharing } from '../admission/call-sharing.ts';
import type { Permitted } from '../admission/permits.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { RingingCopies } from '../../calls/ringing/ringing-copies.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { NO_GROUP, type NewCallPlacement, type Placement, type ShardTable } from '../../cluster/placement.ts';
import type { RemoteTransactions } from '../../cluster/remote-transactions.ts';
import type { StalledPods } from '../../cluster/stalled-pods.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { RequestMarks } from '../requests/request-marks.ts';
import type { NewCallNeeds } from '../../routing/paths/new-call-needs.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Listeners } from '../../transport/listeners.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { HeldRequests } from './held-requests.ts';
import type { PendingRequest } from './pending-request.ts';
import {
  beyond,
  UNAVAILABLE,
  UNTIL_KNOWN,
  UNTIL_PODS,
  UNTIL_TABLE,
  type RequestLocation,
} from './request-location.ts';

export interface PodLocatorParts {
  readonly forwarded: ForwardedRequests;
  readonly held: HeldRequests;
  readonly listeners: Listeners;
  readonly marks: RequestMarks;
  readonly mesh: MeshView;
  readonly newCallNeeds: NewCallNeeds;
  readonly placement: NewCallPlacement;
  readonly siteReach: SiteReach;
  readonly remote: RemoteTransactions;
  readonly ringing: RingingCopies;
  readonly room: CallRoom;
  readonly shards: ShardTable;
  readonly sharing: CallSharing;
  readonly stalled: StalledPods;
}

/** How long a new call waits for a shard that is being taken over, in ms; then its caller may try elsewhere. */
const NEW_CALL_WAIT_MS = 2_000;

/** How long a request waits for a call that a former owner may still give to this pod, in ms. */
const LATE_CALL_WAIT_MS = 8_000;

/** How long a pod that is heard again takes to bring its copies, in ms. */
const COMPARISON_MS = 4_000;

/** How long a request waits for the number table of its route, in ms. */
const TABLE_WAIT_MS = 8_000;

/** A 503 without Retry-After, which would keep the sender's other requests away, too. */
export const UNKNOWN_FOR_NOW: RequestLocation = {
  kind: 'respond',
  answer: { status: 503, rule: 'unavailable' },
};

/** Drops a request whose pod is stalled. Over UDP, its sender retransmits it, or the pod that forwarded it does. */
const POD_STALLED: RequestLocation = { kind: 'drop', reason: 'pod_stalled' };

/**
 * Drops a request that may have timed out. Another pod may have answered it, so a response could be a second one. A
 * caller that still waits retransmits it.
 */
const TIMED_OUT: RequestLocation = { kind: 'drop', reason: 'timed_out' };

/** Decides which pod handles a request of any kind: the owner of its shard, the pod that takes a new call, or none yet. */
export class PodLocator {
  readonly #parts: PodLocatorParts;
  readonly #monotonicMs: Runtime['monotonicMs'];
  /** When a pod last joined the living ones. */
  #returnedMs = -Infinity;

  constructor(parts: PodLocatorParts, monotonicMs: Runtime['monotonicMs']) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
    parts.mesh.onAlive(() => (this.#returnedMs = monotonicMs()));
  }

  /** A hold for a request, while there is a shard whose calls no pod knows yet; undefined if there is no such shard. */
  untilSettled(among: 'all' | 'heard' = 'all'): RequestLocation | undefined {
    const { shards, siteReach } = this.#parts;
    const isAwaited = (shard: string): boolean =>
      !this.#isSettled(shard) && (among === 'all' || !siteReach.isPartitioned(siteReach.placeOf(shard)));
    // A pod that has just started knows no shards until its operator names them.
    if (shards.all.length === 0) return UNTIL_KNOWN;
    const shard = shards.all.find(isAwaited);
    return shard === undefined ? undefined : { kind: 'hold', shard, isUnknown: true };
  }

  /** Whether a pod knows all calls of the shard. */
  #isSettled(shard: string): boolean {
    const { mesh } = this.#parts;
    if (mesh.owns(shard)) return mesh.isReady(shard);
    const owner = mesh.ownerOf(shard)?.pod;
    return owner !== undefined && mesh.isAlive(owner);
  }

  /**
   * The request of an unknown call or phone is held while another pod may have the record: a former owner that has not told this pod yet,
   * or a pod that this one does not hear. If that lasts, the request gets 503, which unlike a 481 ends no call (RFC 5057 §5.1).
   */
  untilGiven(request: SipMessage, shard: string, id: string, longestMs: number): RequestLocation | undefined {
    const { held, mesh, ringing, stalled } = this.#parts;
    const isInherited = ringing.inherited.has(id);
    if (isInherited && request.method === 'BYE') ringing.inherited.set(id, 'hungUp');
    const isApart = isInherited || this.#mayLackCopy(shard);
    if (!(isApart || stalled.mayStillFinish(shard, longestMs)) || mesh.hasEnded(shard, id)) return undefined;
    if (held.waitedMs(request, this.#monotonicMs()) < LATE_CALL_WAIT_MS) return { kind: 'hold', shard };
    return isApart && request.method !== 'ACK' ? UNKNOWN_FOR_NOW : undefined;
  }

  /** The owner of the shard has to handle the request. It also gets this pod's record of `call`. */
  atOwner(request: SipMessage, flow: Flow, shard: string, call?: Call): RequestLocation {
    const location = this.atPod(request, flow, this.#parts.mesh.ownerOf(shard)?.pod ?? '', shard);
    return location.kind === 'pod' ? { ...location, call } : location;
  }

  /** Another pod has to handle a request of this shard. */
  atPod(request: SipMessage, flow: Flow, pod: string, shard: string): RequestLocation {
    const hold: RequestLocation = { kind: 'hold', shard };
    const mayGo = this.#parts.mesh.isAlive(pod) && this.#mayForward(request, flow);
    return mayGo ? { kind: 'pod', pod, call: undefined, otherwise: hold } : hold;
  }

  #mayLackCopy(shard: string): boolean {
    const { mesh, siteReach } = this.#parts;
    const isComparing = this.#monotonicMs() - this.#returnedMs < COMPARISON_MS;
    return isComparing || mesh.silentPods().length > 0 || !mesh.mayAct(shard) || siteReach.hasOutage;
  }

  /**
   * Whether a request may be forwarded now. A request from another pod has to be held first, so that pods which
   * disagree on the owner do not pass it back and forth without a pause.
   */
  #mayForward(request: SipMessage, flow: Flow): boolean {
    return flow.via === undefined || this.#parts.held.wasHeld(request);
  }

  /**
   * Returns `location`, unless another pod has had the request before. It then goes to that pod, since only the
   * transaction there keeps it from being carried out twice. A CANCEL waits for such a pod, too, but is offered to all
   * pods, since the INVITE may have gone further. A request that has timed out goes nowhere, because that pod has long
   * forgotten it.
   */
  unlessRepeated(location: RequestLocation, request: SipMessage, flow: Flow): RequestLocation {
    const pod = this.#podThatHad(request);
    if (pod === undefined || pod === flow.via || location === TIMED_OUT) return location;
    const { mesh, stalled, siteReach } = this.#parts;
    // A new call is refused if its first copy went to a silent site, which may only be partitioned, and have called the
    // callee.
    const mayBePartitioned = !siteReach.isNear(pod) && mesh.silentPods().includes(pod) && !stalled.has(pod);
    return location.kind === 'newCall' && mayBePartitioned
      ? UNAVAILABLE
      : this.#repeatedTo(pod, location, { request, flow });
  }

  #repeatedTo(pod: string, location: RequestLocation, { flow, request }: PendingRequest): RequestLocation {
    const { mesh, stalled } = this.#parts;
    const later: RequestLocation = flow.transport === 'UDP' ? POD_STALLED : UNTIL_PODS;
    if (stalled.has(pod)) return later;
    const isThere = location.kind === 'pod' && location.pod === pod;
    // A retransmission is not held for its shard: it would outlast the memory of its first copy, and could then be
    // carried out again by the next owner.
    if (isThere)
      return request.toTag === '' || mesh.isStuck(pod) ? { ...location, otherwise: later } : location;
    if (request.method === 'CANCEL' || !mesh.isAlive(pod)) return location;
    if (!this.#mayForward(request, flow)) return UNTIL_PODS;
    return { kind: 'pod', pod, call: undefined, otherwise: later };
  }

  #podThatHad(request: SipMessage): string | undefined {
    const { forwarded, remote } = this.#parts;
    if (forwarded.size + remote.size === 0) return undefined;
    const pod = forwarded.podOf(request);
    if (pod !== undefined || forwarded.hasReturned(request)) return pod;
    return remote.podOf((request.method === 'CANCEL' ? cancelKey(request) : serverKey(request)) ?? '');
  }

  /** The route of a request has no number table yet. A call goes to a pod that has it; all else waits, and gets the `refusal` in the end. */
  withoutTable(request: SipMessage, flow: Flow, refusal: RequestLocation): RequestLocation {
    const { held, placement } = this.#parts;
    if (held.waitedMs(request, this.#monotonicMs()) >= TABLE_WAIT_MS) return refusal;
    const mayGo = request.method === 'INVITE' && flow.via === undefined;
    const pod = mayGo ? placement.otherOwner(NO_GROUP, request.callId)?.pod : undefined;
    return pod === undefined ? UNTIL_TABLE : { kind: 'pod', pod, call: undefined, otherwise: UNTIL_TABLE };
  }

  /** Whether a new call has been held for as long as it may. */
  hasWaited(request: SipMessage): boolean {
    return this.#parts.held.waitedMs(request, this.#monotonicMs()) > NEW_CALL_WAIT_MS;
  }

  /** The location of a new request whose sender may have given up during a stall of this pod; otherwise undefined. */
  ifTimedOut(request: SipMessage, flow: Flow): RequestLocation | undefined {
    const { marks } = this.#parts;
    if (!marks.mayHaveTimedOut()) return undefined;
    return marks.mayHaveRival(request, flow) ? TIMED_OUT : UNKNOWN_FOR_NOW;
  }

  /** The request begins a call, on the pod that placement chooses. */
  newCall(request: SipMessage, flow: Flow, addressee: Permitted): RequestLocation {
    const placement = this.#place(request, flow, addressee);
    if (placement.kind === 'here' || placement.kind === 'nowhere')
      return this.#unlessPassedOn(this.newCallHere(flow, addressee), request, flow);
    const { shard } = placement;
    const otherwise: RequestLocation = this.hasWaited(request)
      ? this.newCallHere(flow, addressee)
      : { kind: 'hold', shard };
    if (placement.kind === 'later' || !this.#mayForward(request, flow)) return otherwise;
    return { kind: 'pod', pod: placement.pod, call: undefined, otherwise };
  }

  /** A busy pod may pass on a call that it could take, unless any pod has had the INVITE before. */
  #unlessPassedOn(here: RequestLocation, request: SipMessage, flow: Flow): RequestLocation {
    if (here.kind !== 'newCall' || here.addressee.kind !== 'route' || request.method !== 'INVITE')
      return here;
    const { forwarded, marks, sharing } = this.#parts;
    const pod =
      flow.via === undefined ? sharing.podFor(request.callId, flow, here.addressee.route) : undefined;
    if (pod === undefined || forwarded.hasReturned(request) || marks.isResumed(request)) return here;
    if (this.#podThatHad(request) !== undefined) return here;
    return { kind: 'pod', pod, call: undefined, otherwise: here, passedOn: here.addressee.route };
  }

  /** Chooses the pod for a new call. A pod that does not reach what the call needs gives it to a pod that does. */
  #place({ callId }: SipMessage, flow: Flow, addressee: Permitted): Placement {
    const { newCallNeeds, placement } = this.#parts;
    const group = this.#groupOf(addressee);
    const better = addressee.kind === 'route' ? newCallNeeds.betterPods(addressee.route, flow) : [];
    const elsewhere = better.length > 0 ? placement.placeAt(better, group, callId) : undefined;
    return elsewhere ?? placement.place(group, callId, flow.via !== undefined);
  }

  #groupOf(addressee: Permitted): string {
    if (addressee.kind === 'route') return addressee.route.group;
    const { shard } = addressee.kind === 'phone' ? addressee.binding : addressee.record;
    return this.#parts.shards.groupOf(shard);
  }

  /** The request begins a call on this pod. */
  newCallHere(flow: Flow, addressee: Permitted): RequestLocation {
    const { listeners, placement, room } = this.#parts;
    const callerHop = listeners.hop(flow.listener, flow.transport);
    const shard = placement.nextShard(this.#groupOf(addressee));
    if (!callerHop || shard === undefined) return UNAVAILABLE;
    if (!room.hasRoom()) return beyond('dialog_limit');
    return { kind: 'newCall', addressee, shard, callerHop };
  }
}
