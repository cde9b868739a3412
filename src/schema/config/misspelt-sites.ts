import { isOneTypoApart } from '../base/did-you-mean.ts';
import type { MemberConfig } from './proxy-config-schema.ts';

type Member = Pick<MemberConfig, 'pod' | 'site'>;

/**
 * A warning for each member that is alone in its site and seems to belong to another one. A member that is named after
 * its own site is never reported.
 */
export function misspeltSites(members: readonly Member[]): string[] {
  const sites = members.flatMap(({ site }) => site ?? []);
  const reported = new Set<string>();
  return members.flatMap(({ pod, site }) => {
    if (site === undefined || isNamedAfter(pod, site)) return [];
    if (sites.indexOf(site) !== sites.lastIndexOf(site)) return [];
    const others = sites.filter((other) => other !== site && !reported.has(other));
    const meant =
      others.find((other) => isNamedAfter(pod, other)) ??
      others.find((other) => isOneTypoApart(site, other) && !areOfOneSeries(site, other));
    if (meant === undefined) return [];
    reported.add(site);
    return `${pod} is the only member of the site ${site}, and there is also a site ${meant}; if they are the same, correct the spelling in roster.members, or the calls of a dead pod will wait for sites.takeoverAfter`;
  });
}

function isNamedAfter(pod: string, site: string): boolean {
  return `-${pod}-`.includes(`-${site}-`);
}

/**
 * Whether two site names differ only in a number or a single letter, such as dc1 and dc2, nyc and nyc2, or site-a and
 * site-b.
 */
function areOfOneSeries(one: string, other: string): boolean {
  const stem = (site: string): string => site.replaceAll(/\d(?:[a-z]\b)?|\b[a-z]\b/g, '');
  return stem(one) === stem(other);
}
