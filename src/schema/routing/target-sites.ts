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
