import type { LegIndex } from '../../../dialog/record/record.ts';
import type { ReplacementPolicy } from '../../../policy/replacement/policy.ts';
import type { TargetConfig } from '../../../schema/config/proxy-config.ts';
import type { Call } from '../../calls/call.ts';
import type { Place, SiteReach } from '../../cluster/reach/site-reach.ts';

const DEFAULTS: ReplacementPolicy = {
  calls: 'WithState',
  keepHeaders: [],
  giveUpAfterMs: 10_000,
  maxPerCall: 3,
};

/** The settings by which the server of a leg is replaced. A server that has placed the call always has to consent. */
export function policyOf({ servers }: Call, leg: LegIndex): ReplacementPolicy {
  const given = servers[leg]?.settings?.replacement;
  return given ? { ...DEFAULTS, ...given, ...(leg === 0 && { calls: DEFAULTS.calls }) } : DEFAULTS;
}

/** Whether the pods replace the servers of a target by themselves. */
export function replacesServers({ whenServerDrains, whenServerLost }: TargetConfig): boolean {
  return whenServerLost === 'Replace' || whenServerDrains === 'Replace';
}

/** The location of the server at this leg. */
export function placeOfServer({ record, servers }: Call, leg: LegIndex, siteReach: SiteReach): Place {
  return siteReach.placeOfServer(record.legs[leg], servers[leg]);
}
