import type { LegStart } from '../../dialog/call-start.ts';
import { listenersByTarget, type ProxyConfig, type TargetAddress } from '../../schema/proxy-config.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';

type Routing = Pick<ProxyConfig, 'routes' | 'targets'>;

/** How the calls of a target are recognised, and the `host:port` in their Contact; '' for that of the pod. */
interface CallingTarget {
  addresses: readonly TargetAddress[];
  /** The listeners through which routes lead to it. */
  listeners: readonly string[];
  contact: string;
}

/** The addresses that outlive pods, which targets with `contact` get instead of the pod's own (design §7). */
export class StableContacts {
  readonly #hosts: TargetHosts;
  #addresses: ReadonlySet<string> = new Set();
  /** Empty if no target has such an address. */
  #targets: readonly CallingTarget[] = [];

  constructor(routing: Routing, hosts: TargetHosts) {
    this.#hosts = hosts;
    this.replace(routing);
  }

  /** Replaces the targets. Calls keep the address that they began with. */
  replace({ routes, targets }: Routing): void {
    this.#addresses = new Set(targets.flatMap(({ contact }) => contact ?? []));
    const calling = this.#addresses.size === 0 ? [] : targets.filter(({ mediaRelays }) => !mediaRelays);
    const listeners = listenersByTarget({ routes, targets: calling });
    this.#targets = calling.map(({ addresses, contact = '', name }) => ({
      addresses,
      listeners: [...(listeners.get(name) ?? [])],
      contact,
    }));
  }

  /** Whether a target gets this `host:port`. */
  has(address: string): boolean {
    return this.#addresses.has(address);
  }

  /**
   * The address for a caller that is a server of a target; '' for any other. At a listener that does not lead to the target, its address may
   * be that of a node which forwards the calls of others. Among several targets on one host, the port decides.
   */
  ofCaller({ listener, peer }: LegStart): string {
    if (this.#targets.length === 0) return '';
    const hosts = this.#hosts.hostsAt(peer.address);
    const isAtHost = ({ address }: TargetAddress): boolean => hosts.includes(address);
    const isAtPort = (address: TargetAddress): boolean => isAtHost(address) && address.port === peer.port;
    const near = this.#targets.filter(
      ({ listeners }) => listeners.length === 0 || listeners.includes(listener),
    );
    const target =
      near.find(({ addresses }) => addresses.some(isAtPort)) ??
      near.find(({ addresses, contact }) => contact !== '' && addresses.some(isAtHost));
    return target?.contact ?? '';
  }
}
