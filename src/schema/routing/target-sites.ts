import { networkBits } from '../../common/network-bits.ts';
import { ipFamily } from '../base/address.ts';
import { checkReference } from './checks.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft } from '../base/schema.ts';
import type { TargetAddress } from './target-address.ts';

interface SitedTarget {
  readonly addresses: readonly TargetAddress[];
  readonly scope?: 'Global' | 'Site';
}

/** The targets as a pod of `site` has them: each address that belongs to a site names it. */
export function sitedTargets<Target extends SitedTarget>(
  targets: readonly Target[],
  site: string | undefined,
): readonly Target[] {
  if (site === undefined || !targets.some(({ scope }) => scope === 'Site')) return targets;
  return targets.map((target) =>
    target.scope === 'Site'
      ? { ...target, addresses: target.addresses.map((address) => ({ site, ...address })) }
      : target,
  );
}

/** Reports targets that name a site which does not exist. `remedy` says how a cluster without sites gets some. */
export function checkTargetSites(
  targets: Draft<readonly SitedTarget[]> | undefined,
  { remedy, sites }: { readonly sites: ReadonlySet<string | undefined>; readonly remedy: string },
  list: DocumentPosition,
): void {
  for (const [{ addresses, scope }, target] of list.each(targets)) {
    if (scope === 'Site' && sites.size === 0)
      target.key('scope').conflict(`is Site, but the cluster has no sites: ${remedy}`);
    for (const [{ site }, at] of target.key('addresses').each(addresses)) {
      if (sites.size > 0) checkReference(site, sites, 'site', at);
      else if (site !== undefined)
        at.conflict(`has the site ${site}, but the cluster has no sites: ${remedy}`);
    }
  }
}

/**
 * Reports a target that lists an address of `sites.reachable` in several sites. Such an address counts as one host, so
 * the requests for the server of another site would reach the local server.
 */
export function checkRepeatedAddresses(
  targets: Draft<readonly Pick<SitedTarget, 'addresses'>[]> | undefined,
  reachable: readonly (string | undefined)[] | undefined,
  list: DocumentPosition,
): void {
  const routed = (reachable ?? []).flatMap((network) => (network === undefined ? [] : networkBits(network)));
  for (const [{ addresses = [] }, at] of list.each(routed.length === 0 ? [] : targets)) {
    const sites = new Map<string, string>();
    for (const [{ address = '', site }, entry] of at.key('addresses').each(addresses)) {
      if (site === undefined || ipFamily(address) === 0) continue;
      const bits = networkBits(address);
      if ((sites.get(bits) ?? site) !== site && routed.some((network) => bits.startsWith(network)))
        entry.conflict(
          `has ${address} in a second site, but sites.reachable says that it is the same host in all, so requests may reach the wrong server: list only networks that are routed between the sites`,
        );
      sites.set(bits, site);
    }
  }
}
