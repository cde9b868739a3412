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
  for (const [index, { addresses = [], scope } = {}] of (targets ?? []).entries()) {
    const target = list.index(index);
    if (scope === 'Site' && sites.size === 0)
      target.key('scope').problem('CONFIG_CONFLICT', `is Site, but the cluster has no sites: ${remedy}`);
    for (const [position, { site } = {}] of addresses.entries()) {
      const at = target.key('addresses').index(position);
      if (sites.size > 0) checkReference(site, sites, 'site', at);
      else if (site !== undefined)
        at.problem('CONFIG_CONFLICT', `has the site ${site}, but the cluster has no sites: ${remedy}`);
    }
  }
}
