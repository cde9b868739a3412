import { isIP } from 'node:net';
import { BoundedMap } from '../../../common/bounded-map.ts';
import { flat } from '../../../common/flat.ts';
import { groupsOf } from '../../../common/network-bits.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Servers } from '../../routing/targets/servers.ts';
import type { NamedSources } from '../../transport/named-sources.ts';
import type { Sender } from './known-callers.ts';

/** The refusals from a network are forgotten this long after the last one, in ms. */
const REMEMBERED_MS = 300_000;
const MAX_NETWORKS = 100;

/** The refused calls from the network of one trunk. */
export interface NeighbourCalls {
  readonly listener: string;
  /** The address in that network from which the listener accepts calls. */
  readonly trunk: string;
  /** The source and the Call-ID of the last call. */
  readonly address: string;
  readonly callId: string;
  readonly calls: number;
}

export interface TrunkNeighboursParts {
  readonly live: LiveConfig;
  readonly named: NamedSources;
  readonly runtime: Runtime;
  readonly servers: Servers;
}

/** Counts the refused calls of senders in the same /24 or /64 as a trunk. Such a sender is more likely a new server of the carrier than a scanner. */
export class TrunkNeighbours {
  readonly #parts: TrunkNeighboursParts;
  readonly #refused: BoundedMap<string, NeighbourCalls>;

  constructor(parts: TrunkNeighboursParts) {
    this.#parts = parts;
    this.#refused = new BoundedMap({
      count: MAX_NETWORKS,
      age: { ms: REMEMBERED_MS, nowMs: parts.runtime.monotonicMs },
    });
  }

  /** The networks whose last sender would still be refused. */
  get recent(): NeighbourCalls[] {
    return [...this.#refused]
      .map(([, calls]) => calls)
      .filter(({ address, listener }) => !this.#admits(listener, address));
  }

  /** Counts a call that was refused for its source, if that is the neighbour of a trunk. Returns whether it is. */
  add({ address, listener }: Sender, callId: string): boolean {
    const trunk = this.#trunkNear(listener, address);
    if (trunk === undefined) return false;
    const key = `${listener} ${trunk}`;
    const calls = (this.#refused.get(key)?.calls ?? 0) + 1;
    this.#refused.set(key, { listener, trunk, address: flat(address), callId, calls });
    return true;
  }

  /** Reads all addresses of the config, which is affordable since only ten refusals a second are diagnosed. */
  #trunkNear(listener: string, address: string): string | undefined {
    const { live, servers } = this.#parts;
    const { listeners, targets } = live.current;
    const lists = [
      listeners.find(({ name }) => name === listener)?.sources ?? [],
      ...targets.map(({ addresses, sources = [] }) => [...addresses.map((each) => each.address), ...sources]),
      Array.from(servers.values(), (server) => server.address),
    ];
    const isNear = nearnessTo(address);
    return lists
      .flatMap((entries) => entries.filter(isNear))
      .map(hostOf)
      .find((host) => isIP(host) !== 0 && this.#admits(listener, host));
  }

  #admits(listener: string, address: string): boolean {
    const { named } = this.#parts;
    const unnamed = named.unnamedAt(listener);
    return unnamed
      ? unnamed.isOpen || named.lists(listener, address)
      : named.admitsByDefault(listener, address);
  }
}

/** The test of whether an address or network of the config begins like this address. */
function nearnessTo(address: string): (entry: string) => boolean {
  const prefixOf = (ipv6: string): string => groupsOf(ipv6).slice(0, 4).join();
  if (isIP(address) === 6)
    return (entry) =>
      entry.includes(':') && isIP(hostOf(entry)) === 6 && prefixOf(hostOf(entry)) === prefixOf(address);
  const prefix = address.slice(0, address.lastIndexOf('.') + 1);
  return (entry) => entry.startsWith(prefix);
}

function hostOf(entry: string): string {
  return entry.split('/', 1)[0] ?? '';
}
