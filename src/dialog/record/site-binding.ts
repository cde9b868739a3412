import type { DialogRecord } from './record.ts';

/** Says whether the pods of the site `from` may send to an address that belongs to `site`. */
export interface SiteReach {
  reaches(site: string, address: string, from: string): boolean;
}

/** A part of a call that only the pods of its own site can reach. */
export interface SiteBinding {
  readonly site: string;
  readonly part: 'caller' | 'callee' | 'relay';
}

/** What binds a call to another site than `from`; undefined if the pods there reach both its endpoints and its relay (protocol §11). */
export function bindingOf(
  { legs: [caller, callee], media }: DialogRecord,
  from: string,
  sites: SiteReach,
): SiteBinding | undefined {
  if (!sites.reaches(callee.site, callee.peer.address, from)) return { site: callee.site, part: 'callee' };
  if (!sites.reaches(caller.site, caller.peer.address, from)) return { site: caller.site, part: 'caller' };
  if (media?.site === undefined || sites.reaches(media.site, media.relay.address, from)) return undefined;
  return { site: media.site, part: 'relay' };
}

/** The sites that alone reach an endpoint of the call. With two, no site reaches both. */
export function boundSites({ legs }: DialogRecord, sites: SiteReach): string[] {
  const bound = legs.filter(({ peer, site }) => !sites.reaches(site, peer.address, ''));
  return [...new Set(bound.map(({ site }) => site))];
}
