import { splitHostPort } from '../../common/host-port.ts';
import { comparableHost } from '../../common/ip-address.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import type { TargetConfig } from '../../schema/config/proxy-config.ts';

/** The targets that have the same `sources`. */
interface Tenants {
  readonly networks: NetworkList;
  readonly targets: TargetConfig[];
}

/** The `sources` of all targets. Other customers of a carrier share them, so an address in them proves less than one in `addresses`. */
export class TargetNetworks {
  /** The networks of all targets together, so that one lookup rules out the address of any other peer. */
  readonly #all = new NetworkList();
  readonly #tenants: readonly Tenants[];

  constructor(targets: readonly TargetConfig[] = []) {
    const byList = new Map<string, Tenants>();
    for (const target of targets) {
      if (!target.sources) continue;
      const key = target.sources.join();
      const known = byList.get(key);
      if (known) {
        known.targets.push(target);
        continue;
      }
      byList.set(key, { networks: new NetworkList(target.sources), targets: [target] });
      for (const network of target.sources) this.#all.add(network);
    }
    this.#tenants = [...byList.values()];
  }

  has(address: string): boolean {
    return this.#all.has(address);
  }

  /** The targets that may call from this address. */
  at(address: string): TargetConfig[] {
    if (!this.has(address)) return [];
    return this.#tenants.flatMap(({ networks, targets }) => (networks.has(address) ? targets : []));
  }
}

/** Of the targets at one source, those to which a request with this host in its Request-URI may belong. */
export function tenantsFor(targets: readonly TargetConfig[], calledHost: string): TargetConfig[] {
  const host = comparableHost(calledHost);
  const named = targets.filter((target) => calledHostsOf(target).includes(host));
  if (named.length > 0) return named;
  const open = targets.filter(({ calledDomains }) => calledDomains === undefined);
  // The Contact of one tenant must not answer a call that may be meant for another.
  const hasTenants = new Set(open.flatMap(calledHostsOf)).size > 1;
  return hasTenants ? open.filter(({ contact, sources }) => !sources || contact === undefined) : open;
}

/**
 * The Request-URI hosts that identify a target: its `calledDomains`, or else the host of its `contact`. The `contact`
 * counts only with `sources`, because PBXs that share an address dial any name of the cluster.
 */
function calledHostsOf({ calledDomains, contact = '', sources }: TargetConfig): string[] {
  const ofContact = sources && splitHostPort(contact)?.host;
  return (calledDomains ?? (ofContact ? [ofContact] : [])).map(comparableHost);
}
