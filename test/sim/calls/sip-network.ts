import type { Flow } from '../../../src/proxy/transport/flow.ts';
import { RELIABLE, type Conditions, type Network } from '../network.ts';
import type { PhoneSurroundings } from './endpoints/phone-transactions.ts';
import { SipText } from './endpoints/sip-text.ts';
import type { WireEntry } from './judge.ts';
import type { SimProxy } from './sim-proxy.ts';

export const PHONES = '192.0.2.1:5060';
export const PBX = '10.0.9.9:5060';
export const SERVICE = '203.0.0.1:5060';

/** How often TCP tries again to get through a cut. */
const TCP_RETRY_MS = 400;

/** Whatever takes the messages for an address. */
export interface Endpoint {
  /** With false, it refuses connections. */
  readonly isRunning?: boolean;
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
  readonly wire: WireEntry[] = [];
  /** The same at the other end: what reaches the socket of a running pod, and what leaves it. */
  readonly tap: WireEntry[] = [];
  /** Messages that the network, a full socket or a dead pod has dropped. */
  readonly lost: WireEntry[] = [];
  /** Datagrams that were sent to a private address of another site, and so have reached a stranger. */
  readonly strays: WireEntry[] = [];
  /** The sites that nobody outside reaches. */
  readonly offline: Set<string> = new Set();
  /** Whether the private networks of the sites are routed, instead of overlapping. */
  isRouted = false;
  readonly #sites = new Map<string, string>();
  /** What is on its way over TCP, by connection and direction. */
  readonly #streams = new Map<string, (() => void)[]>();
  /** The process at which the connection to the Service ends. */
  #connected: { pod: string; proxy: SimProxy | undefined } | undefined;
  readonly #network: Network;
  readonly #proxyOf: (pod: string) => SimProxy | undefined;
  readonly #endpoints = new Map<string, Endpoint>();

  constructor(network: Network, proxyOf: (pod: string) => SimProxy | undefined) {
    this.#network = network;
    this.#proxyOf = proxyOf;
  }

  connect(address: string, endpoint: Endpoint, site?: string): void {
    if (site !== undefined) this.#sites.set(address, site);
    this.#endpoints.set(address, endpoint);
  }

  surroundings(address: string): PhoneSurroundings {
    return {
      address,
      after: this.#network.after.bind(this.#network),
      random: this.#network.random,
      send: this.#sendToPod.bind(this, address),
    };
  }

  sendFromPod(name: string, { address, port }: Flow, text: string, refused?: () => void): void {
    const endpoint = `${address}:${String(port)}`;
    const pod = addressOf(name, endpoint);
    const message = new SipText(text);
    const entry = { atMs: this.#network.nowMs, isSent: false, endpoint, pod, message };
    this.tap.push(entry);
    this.#carry(entry, () => {
      if (message.isOverTcp && this.#endpoints.get(endpoint)?.isRunning === false) refused?.();
      this.wire.push({ ...entry, atMs: this.#network.nowMs });
      this.#endpoints.get(endpoint)?.receive(message, pod);
    });
  }

  /** A connection stays with its pod as long as that runs and can be reached. */
  #behindService({ isOverTcp }: SipText): string {
    if (!isOverTcp) return this.servicePod;
    const { pod = '', proxy } = this.#connected ?? {};
    if (proxy?.loop.hasEnded === false && !this.offline.has(this.#network.sites.get(pod) ?? '')) return pod;
    this.#connected = { pod: this.servicePod, proxy: this.#proxyOf(this.servicePod) };
    return this.servicePod;
  }

  #sendToPod(endpoint: string, message: SipText, to: string): void {
    const pod = to === SERVICE ? addressOf(this.#behindService(message), endpoint) : to;
    const [address = ''] = endpoint.split(':');
    const flow: Flow = {
      listener: isInside(endpoint) ? 'trunk' : 'public',
      transport: message.isOverTcp ? 'TCP' : 'UDP',
      address,
      port: 5060,
    };
    const entry = { atMs: this.#network.nowMs, isSent: true, endpoint, pod, message };
    this.wire.push(entry);
    this.#carry(entry, () => {
      // The pod may respond before `receive` returns.
      this.tap.push({ ...entry, atMs: this.#network.nowMs });
      if (this.#proxyOf(podAt(pod))?.receive(message.text, flow)) return;
      this.tap.pop();
      this.lost.push(entry);
    });
  }

  /** The delay between the sites of pod and endpoint; undefined if the datagram does not arrive. */
  #wanMs(entry: WireEntry): number | undefined {
    const network = this.#network;
    const pod = podAt(entry.pod);
    const [podSite, site] = [network.sites.get(pod), this.#sites.get(entry.endpoint)];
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

  /** TCP loses only what waits for a cut to heal while its pod dies. */
  #carryInOrder(entry: WireEntry, arrive: () => void): void {
    const key = `${entry.endpoint} ${entry.pod} ${String(entry.isSent)}`;
    const queue = this.#streams.get(key) ?? [];
    const proxy = this.#proxyOf(podAt(entry.pod));
    let hasWaited = false;
    this.#streams.set(key, queue);
    queue.push(() => {
      if (hasWaited && proxy?.loop.hasEnded) this.lost.push(entry);
      else arrive();
    });
    const attempt = (): void => {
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
    for (let copies = network.random() < duplicate ? 2 : 1; copies > 0; copies--) {
      const lateMs = network.random() < reorder ? network.between([5, 80]) : 0;
      // One delay for all, so that datagrams change places only if they are late.
      if (network.random() >= loss) network.after(delayMs[1] + wanMs + lateMs, arrive);
      else this.lost.push(entry);
    }
  }
}
