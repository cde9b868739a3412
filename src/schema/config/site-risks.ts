import type { ProxyConfig } from './proxy-config.ts';
import { misspeltSites } from './misspelt-sites.ts';

/**
 * With a `suspectAfter` this long or longer, the last heartbeat of an owner may have expired by the time its death is
 * noticed (protocol §6).
 */
const LATE_SUSPICION_MS = 2500;

/** One line for each setting that prevents or delays a failover between sites. */
export function siteRisks({ failover, roster: { members }, site }: ProxyConfig): string[] {
  if (site === undefined) return [];
  const risks = misspeltSites(members);
  for (const name of new Set(members.flatMap((member) => member.site ?? []))) {
    const voters = members.filter((member) => member.site === name).length;
    if (voters > members.length / 2)
      risks.push(
        `site ${name} has ${voters} of the ${members.length} voters, so no other site can take its calls over; spread the voters over three sites, for example with a witness`,
      );
  }
  if (failover.suspectAfterMs >= LATE_SUSPICION_MS)
    risks.push(
      'failover.suspectAfter is 2.5s or more, so the replicas of a silent pod may count as stale, which delays a failover; lower it, and let sites.takeoverAfter cover outages of the WAN',
    );
  return risks;
}
