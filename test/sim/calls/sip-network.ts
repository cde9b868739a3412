import type { Flow } from '../../../src/proxy/transport/flow.ts';
import { RELIABLE, type Conditions, type Network } from '../network.ts';
import { streamOf } from '../random.ts';
import type { PhoneSurroundings } from './endpoints/phone-transactions.ts';
import { SipText, writeResponse } from './endpoints/sip-text.ts';
import type { WireEntry } from './judge.ts';
import { Middleboxes, type Access, type SimFlow } from './middleboxes.ts';
import type { SimProxy } from './sim-proxy.ts';
import { TcpConnections } from './tcp-connections.ts';

export const PHONES = '192.0.2.1:5060';
export const PBX = '10.0.9.9:5060';
export const SERVICE = '203.0.0.1:5060';
/** The same Service in the network of the servers. */
export const INNER_SERVICE = '10.0.0.1:5060';

/** Marks the 503 that a user agent makes of a refused or reset connection (RFC 3261 §8.1.3.1). */
export const TRANSPORT_ERROR = 'X-Transport-Error';

/** How often TCP tries again to get through a cut. */
const TCP_RETRY_MS = 400;

/** After this time without an acknowledgement, an endpoint closes its connection. */
const TCP_PATIENCE_MS = 32_000;

/** After this time, a pod gives up a connection that a firewall drops. */
const CONNECT_MS = 4_000;

/** Whatever takes the messages for an address. */
export interface Endpoint {
  /** With false, it refuses connections. */
  readonly isRunning?: boolean;
  /** The middleboxes of this endpoint alone. */
  readonly access?: Access;
  receive(message: SipText, from: string): void;
}

/** Whether an endpoint is in the network of the PBX and other servers. */
function isInside(endpoint: string): boolean {
  return endpoint.startsWith('10.');
}

/** The address at which the phones or the PBX reach a pod. */
export function addressOf(pod: string, endpoint: string): string {
  return `${isInside(endpoint) ? '10' : '203'}.0.1.${String(pod.charCodeAt(0) - 64)}:5060`;
}

/** The pod at an address. */
export function podAt(address: string): string {
  return String.fromCharCode(64 + parseInt(address.split('.')[3] ?? ''));
}

/** Carries messages between the endpoints and the pods, and records what each endpoint sends and receives. */
export class SipNetwork {
  conditions: Conditions = RELIABLE;
  /** The pod to which the Service leads. */
  servicePod = 'A';
  /** The pod to which the Service of each site leads, by its address. */
  readonly siteServices: Map<string, string> = new Map();
  readonly connections: TcpConnections = new TcpConnections();
  readonly wire: WireEntry[] = [];
  /** The same at the other end: what reaches the socket of a running pod, and what leaves it. */
  readonly tap: WireEntry[] = [];
  /** Messages that the network, a full socket or a dead pod has dropped. */
  readonly lost: WireEntry[] = [];
  /** Of these, the datagrams that the network has dropped by chance. */
  readonly unlucky: Set<WireEntry> = new Set();
  /** Are called for each message that reaches the address of a pod, before it is read, and for each that has left one. */
  readonly watchers: Set<(entry: WireEntry) => void> = new Set();
  /** Datagrams that were sent to a private address of another site, and so have reached a stranger. */
  readonly strays: WireEntry[] = [];
  /** The endpoints of accounts that take part in no call. */
  readonly sitePods: string[] = [];
  /** The sites that nobody outside reaches. */
  readonly offline: Set<string> = new Set();
  /** The pods that reach no endpoint, and "pod endpoint" for a single path. Both directions are lost. */
  readonly brokenPaths: Set<string> = new Set();
  /** The addresses of the Services that have no ready pod. */
  readonly emptyServices: Set<string> = new Set();
  /** Whether a Service also leads the pods themselves to a pod. */
  hasHairpin = true;
  /** Whether the private networks of the sites are routed, instead of overlapping. */
  isRouted = false;
  middleboxes: Middleboxes | undefined;
  /** The pods among which the balancers of the middleboxes choose, besides `servicePod`. */
  readyPods: () => readonly string[] = () => [];
  readonly #sites = new Map<string, string>();
  /** What is on its way over TCP, by connection and direction. */
  readonly #streams = new Map<string, (() => void)[]>();
  /** The pod at which the connection of each endpoint to the Service ends. */
  readonly #connected = new Map<string, { pod: string; proxy: SimProxy | undefined }>();

  readonly #seed: number;
  readonly #random: () => number;
  readonly #network: Network;
  readonly #proxyOf: (pod: string) => SimProxy | undefined;
  readonly #endpoints = new Map<string, Endpoint>();
  #accessOf: (endpoint: string) => Access | undefined = () => undefined;

  constructor(network: Network, seed: number, proxyOf: (pod: string) => SimProxy | undefined) {
    this.#seed = seed;
    this.#random = streamOf(seed, 'SIP network');
    this.#network = network;
    this.#proxyOf = proxyOf;
  }

  connect(address: string, endpoint: Endpoint, site?: string): void {
    if (site !== undefined) this.#sites.set(address, site);
    this.#endpoints.set(address, endpoint);
    if (endpoint.access) this.middleboxes ??= this.#newMiddleboxes();
  }

  /** Puts middleboxes before the endpoints that have an `Access`. The Services are their balancers, which choose among the `readyPods`. */
  addMiddleboxes(
    accessOf: (endpoint: string) => Access | undefined,
    readyPods: () => readonly string[],
  ): void {
    this.#accessOf = accessOf;
    this.readyPods = readyPods;
    this.middleboxes ??= this.#newMiddleboxes();
  }

  #newMiddleboxes(): Middleboxes {
    const { sites } = this.#network;
    const isBalancer = (to: string): boolean =>
      to === SERVICE || to === INNER_SERVICE || this.siteServices.has(to);
    const podsAt = (to: string): string[] => {
      if (!isBalancer(to)) return [podAt(to)];
      const first = this.siteServices.get(to) ?? this.servicePod;
      const others = this.readyPods().filter((pod) => pod !== first && sites.get(pod) === sites.get(first));
      return this.emptyServices.has(to) ? [] : [first, ...others];
    };
    return new Middleboxes({
      network: this.#network,
      random: streamOf(this.#seed, 'middleboxes'),
      accessOf: (endpoint) => this.#endpoints.get(endpoint)?.access ?? this.#accessOf(endpoint),
      isBalancer,
      podsAt,
      isCutOff: (pod, endpoint) =>
        this.#isBroken({ endpoint, pod: addressOf(pod, endpoint) }) ||
        (!this.#sites.has(endpoint) && this.offline.has(sites.get(pod))),
      proxyOf: this.#proxyOf,
    });
  }

  surroundings(address: string): PhoneSurroundings {
    return {
      address,
      after: this.#network.after.bind(this.#network),
      random: streamOf(this.#seed, address),
      send: (message, to) => {
        if (this.middleboxes?.covers(address)) this.#sendAlongFlow(address, message, to);
        else this.#sendToPod(address, message, to);
      },
    };
  }

  sendFromPod(name: string, flow: Flow, text: string, refused?: () => void): void {
    const to = `${flow.address}:${String(flow.port)}`;
    if (text.includes(';tag=contact-test') && !this.#endpoints.has(to)) this.#sendAmongPods(name, flow, text);
    else this.#sendToEndpoint(name, to, text, refused);
  }

  /** The test of a Contact goes to a Service, and its response to a pod. No endpoint sees either of them. */
  #sendAmongPods(name: string, flow: Flow, text: string): void {
    const to = `${flow.address}:${String(flow.port)}`;
    const isToService = to === SERVICE || to === INNER_SERVICE || this.siteServices.has(to);
    const pod = isToService ? (this.siteServices.get(to) ?? this.servicePod) : podAt(to);
    if (isToService && (!this.hasHairpin || this.emptyServices.has(to))) return;
    if ([name, pod].some((each) => this.brokenPaths.has(each))) return;
    const [address = '', port] = addressOf(name, to).split(':');
    this.#network.after(1, () =>
      this.#proxyOf(pod)?.receive(text, { ...flow, way: undefined, address, port: Number(port) }),
    );
  }

  #sendToEndpoint(name: string, to: string, text: string, refused?: () => void): void {
    const endpoint = this.middleboxes?.endpointAt(to, name) ?? to;
    const process = this.#proxyOf(name);
    const pod = addressOf(name, endpoint);
    const message = new SipText(text);
    const entry = { atMs: this.#network.nowMs, isSent: false, endpoint, pod, message };
    this.tap.push(entry);
    if (message.isOverTcp) this.connections.note(`${endpoint} ${pod}`, this.#proxyOf(name));
    for (const watcher of this.watchers) watcher(entry);
    if (this.lost.at(-1) === entry) return;
    this.#carry(entry, () => {
      if (message.isOverTcp && this.#endpoints.get(endpoint)?.isRunning === false) refused?.();
      const fate = this.middleboxes?.covers(endpoint)
        ? this.middleboxes.fateOf(message, { from: pod, process, to })
        : 'read';
      if (fate === 'read') this.#deliver(entry);
      else this.#turnAway(entry, fate === 'dropped' ? CONNECT_MS : 0, refused);
    });
  }

  #turnAway(entry: WireEntry, afterMs: number, refused?: () => void): void {
    this.lost.push(entry);
    if (entry.message.isOverTcp && refused) this.#network.after(afterMs, refused);
  }

  #sendAlongFlow(endpoint: string, message: SipText, to: string): void {
    const flow = this.middleboxes.flowFor(endpoint, message, to);
    const pod = addressOf(flow?.pod ?? this.servicePod, endpoint);
    const entry = { atMs: this.#network.nowMs, isSent: true, endpoint, pod, message };
    const fail = this.#reset.bind(this, entry);
    this.wire.push(entry);
    if (flow && !this.#getsIcmpError(entry)) {
      this.middleboxes.noteSent(flow, message, fail);
      this.#carry(entry, this.#arriveAlong.bind(this, flow, entry));
    } else this.#turnAway(entry, 1, fail);
  }

  #getsIcmpError({ endpoint, message, pod }: WireEntry): boolean {
    if (message.isOverTcp || !this.#endpoints.get(endpoint)?.access?.seesClosedPorts) return false;
    const loop = this.#proxyOf(podAt(pod))?.loop;
    return loop?.hasEnded === true && !loop.isHostDown;
  }

  #arriveAlong(flow: SimFlow, entry: WireEntry): void {
    if (this.middleboxes.reachesPod(flow, entry.message))
      this.#read(entry, flow.source, this.middleboxes.textOf(flow, entry.message));
    else this.lost.push(entry);
  }

  /** Gives a message to the socket of its pod. */
  #read(entry: WireEntry, source: string, text: string): void {
    const [address = '', port] = source.split(':');
    const flow: Flow = {
      listener: isInside(entry.endpoint) ? 'trunk' : 'public',
      transport: entry.message.isOverTcp ? 'TCP' : 'UDP',
      address,
      port: Number(port),
    };
    // The pod may respond before `receive` returns.
    this.tap.push({ ...entry, atMs: this.#network.nowMs });
    const place = this.tap.length - 1;
    for (const watcher of this.watchers) watcher(entry);
    if (this.#proxyOf(podAt(entry.pod))?.receive(text, flow)) return;
    this.tap.splice(place, 1);
    this.lost.push(entry);
  }

  #deliver(entry: WireEntry): void {
    this.wire.push({ ...entry, atMs: this.#network.nowMs });
    this.#endpoints.get(entry.endpoint)?.receive(entry.message, entry.pod);
  }

  /** A connection stays with its pod until the endpoint notices that it has ended. */
  #behindService(endpoint: string, { isOverTcp }: SipText): string {
    if (!isOverTcp) return this.servicePod;
    const { pod = '', proxy } = this.#connected.get(endpoint) ?? {};
    const isOpen = proxy !== undefined && (!proxy.loop.hasEnded || proxy.loop.isHostDown);
    if (isOpen && !this.offline.has(this.#network.sites.get(pod) ?? '')) return pod;
    this.#connected.set(endpoint, { pod: this.servicePod, proxy: this.#proxyOf(this.servicePod) });
    return this.servicePod;
  }

  #sendToPod(endpoint: string, message: SipText, to: string): void {
    const isToService = to === SERVICE || to === INNER_SERVICE;
    const behind = isToService ? this.#behindService(endpoint, message) : this.siteServices.get(to);
    const pod = behind === undefined ? to : addressOf(behind, endpoint);
    const entry = { atMs: this.#network.nowMs, isSent: true, endpoint, pod, message };
    this.wire.push(entry);
    const meant = message.isOverTcp ? this.connections.endOf(`${endpoint} ${pod}`) : undefined;
    // An open connection outlasts the readiness of its pod.
    if (this.emptyServices.has(to) && !meant) {
      this.lost.push(entry);
      this.#connected.delete(endpoint);
      if (message.isOverTcp) this.#network.after(1, () => this.#reset(entry));
      return;
    }
    const read = this.#read.bind(this, entry, endpoint, message.text);
    this.#carry(entry, message.isOverTcp ? this.#offer.bind(this, entry, meant, read) : read);
  }

  /** Data of a connection reaches the host of a pod. */
  #offer(entry: WireEntry, meant: SimProxy | undefined, read: () => void): void {
    const { atMs, endpoint, pod } = entry;
    const fate = this.connections.arrive(`${endpoint} ${pod}`, meant, this.#proxyOf(podAt(pod)));
    const waitedMs = this.#network.nowMs - atMs;
    if (fate === 'read') {
      read();
    } else if (fate === 'waits' && waitedMs < TCP_PATIENCE_MS) {
      const pauseMs = Math.min(Math.max(TCP_RETRY_MS, waitedMs), TCP_PATIENCE_MS - waitedMs + 1);
      this.#network.after(pauseMs, this.#offer.bind(this, entry, meant, read));
    } else {
      this.lost.push(entry);
      if (this.#connected.get(endpoint)?.proxy?.loop.hasEnded) this.#connected.delete(endpoint);
      if (fate === 'reset') this.#reset(entry);
    }
  }

  #reset(entry: WireEntry): void {
    const { message } = entry;
    if (!message.isRequest || message.method === 'ACK') return;
    const error = writeResponse(message, 503, { toTag: 'none', fields: [[TRANSPORT_ERROR, 'reset']] });
    this.#deliver({ ...entry, isSent: false, message: error });
  }

  #isBroken({ endpoint, pod }: Pick<WireEntry, 'endpoint' | 'pod'>): boolean {
    return this.brokenPaths.has(podAt(pod)) || this.brokenPaths.has(`${podAt(pod)} ${endpoint}`);
  }

  /** The delay between the sites of pod and endpoint; undefined if the datagram does not arrive. */
  #wanMs(entry: WireEntry): number | undefined {
    const network = this.#network;
    const pod = podAt(entry.pod);
    const [podSite, site] = [network.sites.get(pod), this.#sites.get(entry.endpoint)];
    if (this.#isBroken(entry)) return undefined;
    if (podSite === undefined || podSite === site) return 0;
    if (site === undefined) return this.offline.has(podSite) ? undefined : 0;
    if (!this.isRouted && !this.strays.includes(entry)) this.strays.push(entry);
    const isLinked = network.nodesIn(site).every((other) => network.reaches(pod, other));
    return this.isRouted && isLinked ? network.siteDelayMs(podSite, site) : undefined;
  }

  #carry(entry: WireEntry, arrive: () => void): void {
    if (entry.message.isOverTcp) this.#carryInOrder(entry, arrive);
    else this.#carryDatagram(entry, arrive);
  }

  /** Data waits for a cut to heal. It is lost if its pod dies meanwhile, or if a broken path outlasts the sender's patience. */
  #carryInOrder(entry: WireEntry, arrive: () => void): void {
    const key = `${entry.endpoint} ${entry.pod} ${String(entry.isSent)}`;
    const queue = this.#streams.get(key) ?? [];
    const proxy = this.#proxyOf(podAt(entry.pod));
    let hasWaited = false;
    this.#streams.set(key, queue);
    const deliver = (): void => {
      if (hasWaited && !entry.isSent && proxy?.loop.hasEnded) this.lost.push(entry);
      else arrive();
    };
    queue.push(deliver);
    const attempt = (): void => {
      if (this.#isBroken(entry) && this.#network.nowMs - entry.atMs > TCP_PATIENCE_MS) {
        queue.splice(queue.indexOf(deliver), 1);
        this.lost.push(entry);
        if (this.#connected.get(entry.endpoint)?.pod === podAt(entry.pod))
          this.#connected.delete(entry.endpoint);
        return;
      }
      const wanMs = this.#wanMs(entry);
      hasWaited ||= wanMs === undefined;
      if (wanMs === undefined) this.#network.after(TCP_RETRY_MS, attempt);
      else this.#network.after(this.conditions.delayMs[1] + wanMs, () => queue.shift()?.());
    };
    attempt();
  }

  #carryDatagram(entry: WireEntry, arrive: () => void): void {
    const network = this.#network;
    const wanMs = this.#wanMs(entry);
    if (wanMs === undefined) {
      this.lost.push(entry);
      return;
    }
    const { delayMs, duplicate, loss, reorder } = this.conditions;
    for (let copies = this.#random() < duplicate ? 2 : 1; copies > 0; copies--) {
      const lateMs = this.#random() < reorder ? 5 + 75 * this.#random() : 0;
      if (this.#random() < loss) {
        this.lost.push(entry);
        this.unlucky.add(entry);
      } else {
        // One delay for all, so that datagrams change places only if they are late.
        network.after(delayMs[1] + wanMs + lateMs, arrive);
      }
    }
  }
}
