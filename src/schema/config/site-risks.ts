import type { ProxyConfig } from './proxy-config.ts';
import { misspeltSites } from './misspelt-sites.ts';

/** One line for each setting that prevents a failover between sites. */
export function siteRisks({ roster: { members }, site }: ProxyConfig): string[] {
  if (site === undefined) return [];
  const risks = misspeltSites(members);
  for (const name of new Set(members.flatMap((member) => member.site ?? []))) {
    const voters = members.filter((member) => member.site === name).length;
    if (voters > members.length / 2)
      risks.push(
        `site ${name} has ${voters} of the ${members.length} voters, so no other site can take its calls over; spread the voters over three sites, for example with a witness`,
      );
  }
  return risks;
}
