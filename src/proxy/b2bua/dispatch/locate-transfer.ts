import { H, type SipMessage } from '../../../sip/index.ts';
import { permitEndpoint } from '../admission/permits.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { ReplacedCalls } from '../../calls/replaced-calls.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { CalledEndpoint } from '../../routing/called-endpoint.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';
import type { ForwardedRequests } from './forwarded-requests.ts';
import type { PodLocator } from './locate-pod.ts';
import { UNAVAILABLE, type RequestLocation } from './request-location.ts';

export interface TransferLocatorParts {
  readonly calls: Calls;
  readonly forwarded: ForwardedRequests;
  readonly mesh: MeshView;
  readonly replaced: ReplacedCalls;
  readonly routes: RouteTable;
}

/** Decides where an INVITE that replaces a call is handled (RFC 3891). Changes nothing. */
export class TransferLocator {
  readonly #parts: TransferLocatorParts;
  readonly #pods: PodLocator;

  constructor(parts: TransferLocatorParts, pods: PodLocator) {
    this.#parts = parts;
    this.#pods = pods;
  }

  /**
   * Locates an INVITE with Replaces, which is for the endpoint of the replaced call, wherever its route leads. Returns
   * undefined if the INVITE is to be located like any other new call.
   */
  locate(invite: SipMessage, flow: Flow): RequestLocation | undefined {
    const { calls, forwarded } = this.#parts;
    const replaces = invite.get(H.Replaces);
    // A retransmission goes to the same pod as the first INVITE.
    if (replaces === undefined || forwarded.podOf(invite) !== undefined) return undefined;
    const found = calls.findReplaced(replaces);
    return found ? this.#known(invite, flow, found) : this.#unknown(invite, flow);
  }

  /**
   * Locates an INVITE whose replaced call this pod knows. Only this pod and that call's owner know the endpoint, and
   * only this pod while the call rings.
   */
  #known(invite: SipMessage, flow: Flow, endpoint: CalledEndpoint): RequestLocation {
    const { calls, mesh, routes } = this.#parts;
    const { id, shard } = endpoint.record;
    const call = calls.get(id);
    const isHere = mesh.isReady(shard) || call?.phase.name === 'ringing' || this.#pods.hasWaited(invite);
    if (!isHere) return this.#pods.atOwner(invite, flow, shard, call);
    const addressee = permitEndpoint(routes, endpoint, { request: invite, flow });
    return 'status' in addressee
      ? { kind: 'routeAnswer', answer: addressee }
      : this.#pods.newCallHere(flow, addressee);
  }

  /**
   * Locates an INVITE whose replaced call is unknown here. The pod that the INVITE reached first asks the others. If
   * none has the call, the INVITE waits, since the call may be in a shard that is being taken over.
   */
  #unknown(invite: SipMessage, flow: Flow): RequestLocation | undefined {
    const { forwarded, replaced } = this.#parts;
    const pod = flow.via !== undefined || forwarded.hasReturned(invite) ? '' : replaced.podOf(invite);
    if (pod === undefined) return { kind: 'offer', isTransfer: true };
    if (pod !== '') return { kind: 'pod', pod, call: undefined, otherwise: UNAVAILABLE };
    return this.#pods.hasWaited(invite) ? undefined : this.#pods.untilSettled('heard');
  }
}
