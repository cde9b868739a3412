import type { Network } from '../network.ts';
import type { SipText } from './endpoints/sip-text.ts';
import type { SimProxy } from './sim-proxy.ts';

const CHECK_MS = 200;
/** After this time without an acknowledgement, an endpoint gives its flow up. */
const PATIENCE_MS = 32_000;
/** The health checks of a balancer take this long to find a silent pod, as in the recipe for one address. */
const DETECTION_MS = [3_000, 6_000] as const;
const INSTANCE = ';+sip.instance="<urn:uuid:00000000-0000-4000-8000-000000000001>"';

/** What lies between one endpoint and the pods, and how its stack uses connections. */
export interface Access {
  /** The address that the pods see instead of the endpoint's, in flows through the balancer. */
  readonly translatedTo?: string | undefined;
  /** The balancer ends the flows of a silent pod, and gives it no new ones. */
  readonly resets?: boolean;
  /** A firewall or NAT admits only what comes along a flow that the endpoint has opened. */
  readonly admitsOnlyFlows?: boolean;
  /** A firewall drops all packets from and to the other pods. It admits the address of the balancer. */
  readonly admitsPod?: (pod: string) => boolean;
  /** The address that the pods see in all flows of an endpoint with a private address. */
  readonly natHost?: string;
  /** The endpoint writes that address into its Contact, although the NAT forwards the port to another endpoint. */
  readonly namesNatHost?: boolean;
  /** The endpoint sends all requests to this balancer, even those for the address of a pod. */
  readonly sendsOnlyTo?: string | undefined;
  /** The endpoint writes its source into Via and Contact, as `received` and `rport` have shown it. */
  readonly correctsContact?: boolean;
  /** Requests inside dialogs take a connection of their own. */
  readonly usesSecondConnection?: boolean;
  /** Responses to an INVITE take another connection, to this balancer. */
  readonly respondsThrough?: string | undefined;
  /** The endpoint fails all open requests of a connection that ends. Otherwise it fails only those that it could not write. */
  readonly failsOpenRequests?: boolean;
  /** An ICMP error from the host of a dead pod ends a transaction at once. */
  readonly seesClosedPorts?: boolean;
  /** Is called when a connection of the endpoint has ended. */
  readonly onClosed?: (() => void) | undefined;
}

/** A connection, or the state that balancer and NAT keep for datagrams. */
export interface SimFlow {
  readonly endpoint: string;
  /** The address that the endpoint has dialled, and the source that the pod sees. */
  readonly to: string;
  readonly source: string;
  readonly isOverTcp: boolean;
  readonly isBalanced: boolean;
  readonly pod: string;
  readonly process: SimProxy;
  /** The requests without a final response, by transaction. */
  readonly open: Map<string, { isRead: boolean; readonly fail: () => void }>;
  isClosed: boolean;
  /** Since when the pod has been silent, and since when something has waited for it. */
  silentMs: number;
  waitsMs: number;
}

export interface MiddleboxParts {
  readonly network: Network;
  readonly random: () => number;
  /** Undefined for an endpoint with nothing in its way. */
  readonly accessOf: (endpoint: string) => Access | undefined;
  /** The pods to which an address leads, the balancer's present choice first. */
  readonly podsAt: (address: string) => readonly string[];
  readonly isBalancer: (address: string) => boolean;
  readonly isCutOff: (pod: string, endpoint: string) => boolean;
  readonly proxyOf: (pod: string) => SimProxy;
}

/** Keeps the flows of endpoints behind load balancers, NATs and firewalls. Each flow has a port of its own, and ends at one process. */
export class Middleboxes {
  /** The servers behind each address of a farm. Its balancer chooses by the address of the pod. */
  readonly farms = new Map<string, readonly string[]>();
  readonly #parts: MiddleboxParts;
  readonly #detectionMs: number;
  /** The open flows, by endpoint, destination and use. */
  readonly #flows = new Map<string, SimFlow>();
  /** The flow over which each request has last reached its endpoint. */
  readonly #arrivals = new Map<string, SimFlow>();
  /** The endpoint behind each address that a pod has seen as a source. */
  readonly #sources = new Map<string, string>();
  #lastPort = 40_000;

  constructor(parts: MiddleboxParts) {
    this.#parts = parts;
    this.#detectionMs = DETECTION_MS[0] + (DETECTION_MS[1] - DETECTION_MS[0]) * parts.random();
    this.#checkAll();
  }

  covers(endpoint: string): boolean {
    return this.#parts.accessOf(endpoint) !== undefined;
  }

  /** The endpoint for which a pod means a message to this address. */
  endpointAt(address: string, pod: string): string {
    const farm = this.farms.get(address);
    return farm ? farm[pod.charCodeAt(0) % farm.length] : (this.#sources.get(address) ?? address);
  }

  /** The flow that a message of an endpoint takes; undefined if the balancer has no pod. */
  flowFor(endpoint: string, message: SipText, to: string): SimFlow | undefined {
    const { respondsThrough, sendsOnlyTo = to, usesSecondConnection } = this.#parts.accessOf(endpoint);
    const { isOverTcp, isRequest, method, toTag } = message;
    if (isRequest) {
      const isSecond = usesSecondConnection && isOverTcp && toTag !== '';
      return this.#use(endpoint, sendsOnlyTo, isOverTcp, isSecond ? 'dialogs' : '');
    }
    if (respondsThrough && isOverTcp && method === 'INVITE')
      return this.#use(endpoint, respondsThrough, true, 'responses');
    return this.#flowBack(endpoint, message, to);
  }

  /** The text that the pod reads. */
  textOf({ endpoint, source }: SimFlow, { text }: SipText): string {
    const { correctsContact, namesNatHost, natHost } = this.#parts.accessOf(endpoint);
    if (namesNatHost) return text.replace(/^Contact: <sip:[^:]+/m, `Contact: <sip:${natHost}`);
    if (!correctsContact) return text;
    return text
      .replace(` ${endpoint};branch`, ` ${source};rport;branch`)
      .replace(/^Contact: <sip:[^;>]+(.*)>/m, `Contact: <sip:${source}$1;ob>${INSTANCE}`);
  }

  /** The endpoint has written a message. `fail` tells it of a transport error. */
  noteSent(flow: SimFlow, message: SipText, fail: () => void): void {
    flow.waitsMs = Math.min(flow.waitsMs, this.#parts.network.nowMs);
    if (flow.isOverTcp && message.isRequest && message.method !== 'ACK')
      flow.open.set(transactionOf(message), { isRead: false, fail });
  }

  /** Whether a message that has reached the host of its pod gets to a socket. */
  reachesPod(flow: SimFlow, message: SipText): boolean {
    if (!this.#passesFirewall(flow)) return false;
    if (flow.isOverTcp && (flow.isClosed || flow.process.loop.hasEnded)) return false;
    const request = flow.open.get(transactionOf(message));
    if (request) request.isRead = true;
    return true;
  }

  /** What becomes of a message from the pod at `from` to the address `to`. A firewall drops it, and a closed port refuses it. */
  fateOf(
    message: SipText,
    { from, process, to }: { from: string; process: SimProxy; to: string },
  ): 'read' | 'dropped' | 'refused' {
    const [pod] = this.#parts.podsAt(from);
    const endpoint = this.endpointAt(to, pod);
    const { isOverTcp } = message;
    let flow = [...this.#flows.values()].find(
      (each) =>
        each.source === to &&
        this.#passesFirewall(each) &&
        each.isOverTcp === isOverTcp &&
        (isOverTcp ? each.process === process : each.pod === pod),
    );
    if (!flow && !this.#admitsNewFlow(endpoint, pod)) return 'dropped';
    if (!flow && to !== endpoint && !this.farms.has(to)) return 'refused';
    flow ??= this.#add([to, from, isOverTcp, 'accepted'].join(), {
      endpoint,
      to: from,
      source: to,
      isOverTcp,
      pod,
      process,
    });
    if (message.isRequest) this.#arrivals.set(transactionOf(message), flow);
    if (message.status >= 200)
      for (const { open } of this.#flows.values()) open.delete(transactionOf(message));
    return 'read';
  }

  /** The endpoints have noticed by their keep-alives which flows are dead. */
  dropDead(): void {
    for (const [key, flow] of this.#flows) if (this.#isSilent(flow)) this.#close(key, flow, false);
  }

  /** The balancer ends all flows, although their pods live. */
  resetAll(): void {
    for (const [key, flow] of this.#flows) this.#close(key, flow, true);
  }

  /** An endpoint has restarted, and has none of its flows. */
  resetFlowsOf(endpoint: string): void {
    for (const [key, flow] of this.#flows) if (flow.endpoint === endpoint) this.#close(key, flow, false);
  }

  /** Whether a request that has just arrived from a pod has the balancer as its source. */
  cameThroughBalancer(request: SipText): boolean {
    const { endpoint, isBalanced, isOverTcp, pod } = this.#arrivals.get(transactionOf(request));
    const isWayBack = (flow: SimFlow): boolean =>
      flow.isBalanced && flow.endpoint === endpoint && flow.pod === pod;
    return isOverTcp ? isBalanced : [...this.#flows.values()].some(isWayBack);
  }

  #passesFirewall({ endpoint, isBalanced, pod }: SimFlow): boolean {
    return isBalanced || this.#parts.accessOf(endpoint).admitsPod?.(pod) !== false;
  }

  #admitsNewFlow(endpoint: string, pod: string): boolean {
    const { admitsOnlyFlows, admitsPod } = this.#parts.accessOf(endpoint);
    return !admitsOnlyFlows && admitsPod?.(pod) !== false;
  }

  /** RFC 3261 §18.2.2 */
  #flowBack(endpoint: string, response: SipText, to: string): SimFlow | undefined {
    const arrival = this.#arrivals.get(transactionOf(response));
    return arrival?.isClosed === false
      ? arrival
      : this.#use(endpoint, arrival?.to ?? to, response.isOverTcp, '');
  }

  #use(endpoint: string, to: string, isOverTcp: boolean, purpose: string): SimFlow | undefined {
    const key = [endpoint, to, isOverTcp, purpose].join();
    if (this.#flows.has(key)) this.#check(key, this.#flows.get(key));
    if (this.#flows.has(key)) return this.#flows.get(key);
    const pod = this.#choosePod(endpoint, to, purpose !== '');
    if (pod === undefined) return undefined;
    const source = this.#newSource(endpoint, to, isOverTcp);
    this.#sources.set(source, endpoint);
    return this.#add(key, { endpoint, to, source, isOverTcp, pod, process: this.#parts.proxyOf(pod) });
  }

  /** A balancer with health checks tries the next pod if one does not answer. Further connections go to any pod. */
  #choosePod(endpoint: string, to: string, isFurther: boolean): string | undefined {
    const { accessOf, isBalancer, podsAt, random } = this.#parts;
    const isChecked = isBalancer(to) && accessOf(endpoint).resets;
    const answers = (pod: string): boolean => !this.#isSilent({ endpoint, pod, isOverTcp: false });
    const pods = podsAt(to).filter((pod) => !isChecked || answers(pod));
    return pods[isFurther ? Math.floor(random() * pods.length) : 0];
  }

  #newSource(endpoint: string, to: string, isOverTcp: boolean): string {
    const { correctsContact, natHost, translatedTo } = this.#parts.accessOf(endpoint);
    const [host] = endpoint.split(':');
    if (translatedTo && this.#parts.isBalancer(to)) return `${translatedTo}:${++this.#lastPort}`;
    if (natHost) return `${natHost}:${++this.#lastPort}`;
    if (isOverTcp) return `${host}:${++this.#lastPort}`;
    return correctsContact ? `${host}:40000` : endpoint;
  }

  #add(
    key: string,
    ends: Pick<SimFlow, 'endpoint' | 'isOverTcp' | 'pod' | 'process' | 'source' | 'to'>,
  ): SimFlow {
    const isBalanced = this.#parts.isBalancer(ends.to);
    const flow = {
      ...ends,
      isBalanced,
      open: new Map(),
      isClosed: false,
      silentMs: Infinity,
      waitsMs: Infinity,
    };
    if (this.#flows.has(key)) this.#close(key, this.#flows.get(key), true);
    this.#flows.set(key, flow);
    return flow;
  }

  #checkAll(): void {
    for (const [key, flow] of [...this.#flows]) if (!flow.isClosed) this.#check(key, flow);
    this.#parts.network.after(CHECK_MS, () => this.#checkAll());
  }

  #check(key: string, flow: SimFlow): void {
    const {
      accessOf,
      network: { nowMs },
    } = this.#parts;
    if (this.#isSilent(flow)) flow.silentMs = Math.min(flow.silentMs, nowMs);
    else flow.silentMs = flow.waitsMs = Infinity;
    const isFound =
      flow.isBalanced && accessOf(flow.endpoint).resets && nowMs - flow.silentMs > this.#detectionMs;
    if (isFound || this.#isResetByKernel(flow)) this.#close(key, flow, true);
    else if (nowMs - flow.waitsMs > PATIENCE_MS) this.#close(key, flow, false);
  }

  /** The kernel of a killed process ends its connections. A host that has restarted does so when it gets data. */
  #isResetByKernel({ isOverTcp, pod, process: { loop }, waitsMs }: SimFlow): boolean {
    if (!isOverTcp || !loop.hasEnded) return false;
    return !loop.isHostDown || (waitsMs < Infinity && !this.#parts.proxyOf(pod).loop.isHostDown);
  }

  #isSilent({
    endpoint,
    isOverTcp,
    pod,
    process,
  }: Pick<SimFlow, 'endpoint' | 'isOverTcp' | 'pod'> & Partial<SimFlow>): boolean {
    const { loop } = isOverTcp ? process : this.#parts.proxyOf(pod);
    return loop.hasEnded || loop.isStopped || this.#parts.isCutOff(pod, endpoint);
  }

  #close(key: string, flow: SimFlow, isReset: boolean): void {
    const { failsOpenRequests, onClosed } = this.#parts.accessOf(flow.endpoint);
    flow.isClosed = true;
    this.#flows.delete(key);
    if (!flow.isOverTcp) return;
    flow.process.disconnect(flow.source);
    for (const { fail, isRead } of isReset ? flow.open.values() : [])
      if (failsOpenRequests || !isRead) this.#parts.network.after(0, fail);
    onClosed?.();
  }
}

function transactionOf({ branch, method }: SipText): string {
  return `${branch} ${method}`;
}
