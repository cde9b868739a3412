import type { LegStart } from '../../../dialog/record/call-start.ts';
import type { EditableLeg, Leg } from '../../../dialog/record/record.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { NO_SITE } from '../../../policy/sites/view.ts';
import type { Sites } from '../../base/sites.ts';
import { flowTo, type Flow } from '../../transport/flow.ts';
import { isBound } from '../../transport/path.ts';
import type { LeavingPods } from '../leaving-pods.ts';
import { hasSharedContact, type LocalGateways } from './local-gateways.ts';
import type { MeshView } from '../mesh-view.ts';
import type { ReachTable } from './reach-table.ts';
import type { RegisteredGateways } from '../registered-trunks/registered-gateways.ts';

/** Methods whose request and 2xx show each endpoint a Contact that it sends to from then on. */
const REFRESH_TARGET: ReadonlySet<string> = new Set(['INVITE', 'UPDATE', 'SUBSCRIBE', 'NOTIFY']);

export interface GatewayParts {
  readonly leaving: Pick<LeavingPods, 'has'>;
  readonly localGateways: LocalGateways;
  readonly mesh: Pick<MeshView, 'alivePods' | 'isAlive' | 'pod'>;
  readonly reach: Pick<ReachTable, 'judged' | 'rowFor'>;
  readonly registeredGateways: RegisteredGateways;
  readonly sites: Sites;
}

/**
 * Chooses the pods through which this one reaches what it cannot reach itself: private addresses of other sites (protocol §11), servers
 * behind a broken path, and targets at which one pod has registered (§12). Keeps the sites and gateways of legs current.
 */
export class GatewayPods {
  readonly registered: RegisteredGateways;
  readonly #parts: GatewayParts;

  constructor(parts: GatewayParts) {
    this.registered = parts.registeredGateways;
    this.#parts = parts;
  }

  /** The site of the far end of a flow, as far as the flow says it. */
  #siteOf({ address, site, via = this.#parts.mesh.pod }: Flow): string {
    return site ?? this.#parts.sites.siteAt(address, via);
  }

  /** Sets the site of a leg whose endpoint is at the far end of this flow. */
  locate(leg: LegStart, flow: Flow): void {
    leg.site = this.#siteOf(flow);
  }

  /** Adds the site to the flow to a leg's next hop. If the leg has no site, a private address belongs to the site of the call's first pod. */
  toNextHop(leg: Leg, flow: Flow, firstPod: string | undefined): Flow {
    const site = leg.site || (firstPod === undefined ? NO_SITE : this.#siteOf({ ...flow, via: firstPod }));
    return site === NO_SITE ? flow : { ...flow, site };
  }

  /** Whether only a pod of another site may send along this flow. */
  isBeyondReach(flow: Flow): boolean {
    const { sites } = this.#parts;
    return sites.exist && flow.address !== '' && !sites.reaches(this.#siteOf(flow), flow.address);
  }

  /** Sends a flow through a living gateway pod if this pod cannot use it directly. Prefers the pod that the endpoint of `leg` already sends to. */
  route(flow: Flow, leg?: Leg): Flow {
    const { localGateways, reach } = this.#parts;
    if (!this.isBeyondReach(flow)) {
      const near = this.registered.accounts.has(flow.target) ? this.registered.route(flow) : flow;
      return reach.judged.size === 0 ? near : localGateways.route(near, leg);
    }
    const site = this.#siteOf(flow);
    // A bound flow cannot change its pod: no other pod has that connection, or is let in by that NAT.
    if (isBound(flow) || this.#isIn(site, flow.via)) return flow;
    const via = this.#choose(site, leg);
    return via === undefined ? flow : { ...flow, site, via };
  }

  /** Whether the sockets of this pod are of no use for a flow. */
  avoids(flow: Flow): boolean {
    return this.isBeyondReach(flow) || this.#parts.localGateways.isCut(flow);
  }

  /** Whether the endpoint of a leg may refuse a request along this flow, because of the pod from which it leaves. */
  isRefused(flow: Flow, leg: Leg): boolean {
    const isBypassed = this.registered.accounts.has(leg.target)
      ? this.registered.isBypassed(flow, leg)
      : undefined;
    return isBypassed ?? this.#parts.localGateways.isRefused(flow);
  }

  /** Removes a dead pod from a flow, so that any other pod can send along it. A private address keeps the site of the dead pod. */
  withoutPod(flow: Flow): Flow {
    const site = this.#siteOf(flow);
    const other = site === NO_SITE ? { ...flow } : { ...flow, site };
    delete other.via;
    delete other.way;
    return other;
  }

  /** Gives the leg of a callee its site and its gateway, and returns the flow of the first request to it, unless that has been `chosen`. */
  toCallee(leg: EditableLeg, chosen?: Flow): Flow {
    const { localGateways, reach } = this.#parts;
    const direct = flowTo(leg);
    const mayBeBroken =
      reach.judged.size > 0 && !this.isBeyondReach(direct) && !this.registered.decides(leg.target);
    const flow = chosen ?? (mayBeBroken ? localGateways.routeNewCall(direct) : this.route(direct, leg));
    leg.site = this.#siteOf(flow);
    if (this.#isRegistering(flow, leg)) leg.gateway = this.registered.afterRequest(flow, leg);
    else leg.gateway = flow.via === undefined ? '' : this.#of(flow, leg);
    return flow;
  }

  /** Whether the endpoint of a leg has to be shown another gateway: its own is dead or about to stop, or it knows none. */
  needsAnother(leg: Leg): boolean {
    const { localGateways, reach, sites } = this.#parts;
    const { gateway, peer, site } = leg;
    if (!sites.reaches(site, peer.address)) return this.#needsRemoteOne(leg);
    const isBehind = this.registered.accounts.has(leg.target) ? this.registered.isBehind(leg) : undefined;
    if (isBehind !== undefined) return isBehind;
    if (gateway === '') return reach.judged.size > 0 && localGateways.needsAnother(leg);
    return sites.isLocal(gateway) ? localGateways.needsAnother(leg) : this.#needsRemoteOne(leg);
  }

  /** Whether the path to a leg has a verdict, so that `needsAnother` may change with time alone. */
  isJudged(leg: Leg): boolean {
    const { reach } = this.#parts;
    return reach.judged.size > 0 && reach.rowFor(flowTo(leg))?.verdict !== undefined;
  }

  #needsRemoteOne(leg: Leg): boolean {
    const { sites } = this.#parts;
    const { connectedTo, gateway, site, stableContact } = leg;
    const there = site || sites.siteOf(gateway);
    if (there === sites.own || stableContact !== '' || this.#isIn(there, connectedTo)) return false;
    return (this.#choose(there, leg) ?? gateway) !== gateway;
  }

  /** Whether the gateway of a leg has died, or its direct path has broken, with whatever was on its way. */
  hasLost(leg: Leg): boolean {
    const { localGateways, mesh } = this.#parts;
    if (leg.gateway === '') return localGateways.needsAnother(leg);
    return !mesh.isAlive(leg.gateway) && this.needsAnother(leg);
  }

  /** The flow for responding to a request from a leg's endpoint. If a pod in the endpoint's site received the request, the response leaves from that site. */
  fromLeg(leg: Leg, given: Flow): Flow {
    const { site } = leg;
    const flow = this.registered.fromLeg(leg, given);
    return site !== NO_SITE && this.#isIn(site, flow.via) ? { ...flow, site } : flow;
  }

  /**
   * Updates the site of a leg whose endpoint has sent a request along this flow. Call it before the leg takes the new
   * address.
   */
  noteRequest(leg: EditableLeg, flow: Flow): void {
    if (!this.#parts.sites.exist || flow.address === leg.peer.address) return;
    const site = this.#siteOf(flow);
    // A server belongs to its site, from whichever address it sends.
    const isKept = leg.server !== undefined && leg.site !== NO_SITE;
    if (!isKept) leg.site = site;
  }

  /** Updates the gateway of a leg after a response from its endpoint along this flow. */
  noteResponse(leg: EditableLeg, flow: Flow, response: SipMessage): void {
    const { method, status } = response;
    if (!this.#isRegistering(flow, leg)) {
      if (refreshesTarget(response)) leg.gateway = this.#afterExchange(flow, leg);
      return;
    }
    // An endpoint that sends to a shared Contact reaches the cluster even after refusing a target refresh, so the refresh is not repeated.
    const isSettled = status >= 300 && REFRESH_TARGET.has(method) && hasSharedContact(leg);
    if (refreshesTarget(response) || isSettled) leg.gateway = this.registered.afterRequest(flow, leg);
  }

  /** Updates the gateway of a leg when a response goes to its endpoint along this flow. */
  noteOwnResponse(leg: EditableLeg, flow: Flow, response: Pick<SipMessage, 'method' | 'status'>): void {
    if (!refreshesTarget(response)) return;
    leg.gateway = this.#isRegistering(flow, leg)
      ? this.registered.afterResponse(flow, leg)
      : this.#afterExchange(flow, leg);
  }

  /** The gateway of a caller whose first request has come along this flow; '' if it has none. */
  ofCaller(flow: Flow, leg: Leg): string {
    return this.#isRegistering(flow, leg) ? this.registered.afterResponse(flow, leg) : this.#of(flow, leg);
  }

  #isRegistering(flow: Flow, { target }: Leg): boolean {
    return this.registered.accounts.has(target) && !this.isBeyondReach(flow);
  }

  /**
   * The gateway of a leg after a target refresh along this flow. A UDP flow is routed anew: a datagram that was sent before
   * its path was found broken has been retransmitted through a gateway.
   */
  #afterExchange(flow: Flow, leg: Leg): string {
    return this.#of(flow.transport === 'UDP' && !this.isBeyondReach(flow) ? this.route(flow) : flow, leg);
  }

  /**
   * The pod that a leg's endpoint should send to after an exchange along this flow; '' if it needs no gateway. If the endpoint
   * reaches this pod although the path counts as broken, this pod is the gateway.
   */
  #of(flow: Flow, leg: Leg): string {
    const { localGateways, mesh, reach } = this.#parts;
    if (this.isBeyondReach(flow)) return flow.via ?? '';
    if (reach.judged.size === 0 && flow.way === undefined) return '';
    if (flow.way === 'transit') return leg.gateway === mesh.pod ? mesh.pod : '';
    return localGateways.isMissed(flow) && !hasSharedContact(leg) ? (flow.via ?? mesh.pod) : '';
  }

  #isIn(site: string, pod = ''): boolean {
    const { mesh, sites } = this.#parts;
    return mesh.isAlive(pod) && sites.siteOf(pod) === site;
  }

  #choose(site: string, leg: Leg | undefined): string | undefined {
    const { leaving, mesh } = this.#parts;
    const known = leg && [leg.gateway, leg.home.pod].find((pod) => this.#isIn(site, pod));
    if (known !== undefined && !leaving.has(known)) return known;
    const pods = mesh.alivePods().filter((pod) => this.#isIn(site, pod));
    const staying = pods.filter((pod) => !leaving.has(pod)).sort();
    // Choosing by the leg's secret spreads legs over the gateways, and gives a retransmission the same gateway.
    const turn = leg?.secret.charCodeAt(0) ?? 0;
    return staying[(turn || 0) % staying.length] ?? known ?? pods.sort()[0];
  }
}

function refreshesTarget({ method, status }: Pick<SipMessage, 'method' | 'status'>): boolean {
  return status >= 200 && status < 300 && REFRESH_TARGET.has(method);
}
