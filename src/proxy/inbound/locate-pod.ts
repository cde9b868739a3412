import type { SipMessage } from '../../sip/index.ts';
import type { CallRoom } from '../admission/call-room.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { NewCallPlacement, Placement, ShardTable } from '../cluster/placement.ts';
import type { Addressee } from '../routes/destinations.ts';
import type { Flow } from '../transport/flow.ts';
import type { Listeners } from '../transport/listeners.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { HeldRequests } from './held-requests.ts';
import { beyond, UNAVAILABLE, type RequestLocation } from './request-location.ts';

/** Dependencies of `PodLocator`. */
export interface PodLocatorParts {
  readonly forwarded: ForwardedRequests;
  readonly held: HeldRequests;
  readonly listeners: Listeners;
  readonly mesh: MeshView;
  readonly placement: NewCallPlacement;
  readonly room: CallRoom;
  readonly shards: ShardTable;
}

/** How long a new call waits for a shard that is being taken over, in ms; then its caller may try elsewhere. */
const NEW_CALL_WAIT_MS = 2_000;

/** Decides which pod handles a request of any kind: the owner of its shard, the pod that takes a new call, or none yet. */
export class PodLocator {
  readonly #parts: PodLocatorParts;
  readonly #monotonicMs: Runtime['monotonicMs'];

  constructor(parts: PodLocatorParts, monotonicMs: Runtime['monotonicMs']) {
    this.#parts = parts;
    this.#monotonicMs = monotonicMs;
  }

  /** The request is held because no pod knows the calls of a shard yet; undefined if there is no such shard. */
  untilSettled(): RequestLocation | undefined {
    const { shards } = this.#parts;
    // A pod that has just started knows no shards until its operator names them.
    const shard = shards.all.length === 0 ? '' : shards.all.find((each) => !this.#isSettled(each));
    return shard === undefined ? undefined : { kind: 'hold', shard, isUnknown: true };
  }

  /** Whether a pod knows all calls of the shard. */
  #isSettled(shard: string): boolean {
    const { mesh } = this.#parts;
    if (mesh.owns(shard)) return mesh.isReady(shard);
    const owner = mesh.ownerOf(shard)?.pod;
    return owner !== undefined && mesh.isAlive(owner);
  }

  /** The owner of the shard has to handle the request. It also gets this pod's record of `call`. */
  atOwner(request: SipMessage, flow: Flow, shard: string, call?: Call): RequestLocation {
    const { mesh } = this.#parts;
    const hold: RequestLocation = { kind: 'hold', shard };
    const owner = mesh.ownerOf(shard)?.pod;
    if (owner === undefined || mesh.owns(shard) || !mesh.isAlive(owner)) return hold;
    return this.#mayForward(request, flow) ? { kind: 'pod', pod: owner, call, otherwise: hold } : hold;
  }

  /** A forwarded request is held before it is forwarded again. So pods that disagree on the owner do not exchange it without a pause. */
  #mayForward(request: SipMessage, flow: Flow): boolean {
    return flow.via === undefined || this.#parts.held.wasHeld(request);
  }

  /** Whether a new call has been held for as long as it may. */
  hasWaited(request: SipMessage): boolean {
    return this.#parts.held.waitedMs(request, this.#monotonicMs()) > NEW_CALL_WAIT_MS;
  }

  /** The request begins a call, on the pod that placement chooses. */
  newCall(request: SipMessage, flow: Flow, addressee: Addressee): RequestLocation {
    const placement = this.#placementOf(request, flow, this.#groupOf(addressee));
    if (placement.kind === 'here' || placement.kind === 'nowhere') return this.newCallHere(flow, addressee);
    const { shard } = placement;
    const otherwise: RequestLocation = this.hasWaited(request)
      ? this.newCallHere(flow, addressee)
      : { kind: 'hold', shard };
    if (placement.kind === 'later' || !this.#mayForward(request, flow)) return otherwise;
    return { kind: 'pod', pod: placement.pod, call: undefined, otherwise };
  }

  #groupOf(addressee: Addressee): string {
    if (addressee.kind === 'route') return addressee.route.group;
    const { shard } = addressee.kind === 'phone' ? addressee.binding : addressee.record;
    return this.#parts.shards.groupOf(shard);
  }

  /** A repeated INVITE goes to the same pod as the first. */
  #placementOf(request: SipMessage, flow: Flow, group: string): Placement {
    const { forwarded, mesh, placement } = this.#parts;
    const pod = forwarded.podOf(request);
    if (pod !== undefined && mesh.isAlive(pod)) return { kind: 'pod', pod, shard: '' };
    return placement.place(group, request.callId, flow.via !== undefined);
  }

  /** The request begins a call on this pod. */
  newCallHere(flow: Flow, addressee: Addressee): RequestLocation {
    const { listeners, placement, room } = this.#parts;
    const callerHop = listeners.hop(flow.listener, flow.transport);
    const shard = placement.nextShard(this.#groupOf(addressee));
    if (!callerHop || shard === undefined) return UNAVAILABLE;
    if (!room.hasRoom()) return beyond('dialog_limit');
    return { kind: 'newCall', addressee, shard, callerHop };
  }
}
