import type { ReplacementPolicy } from '../../replacement/policy.ts';
import type { TargetConfig } from '../../schema/config/proxy-config.ts';
import type { Call } from '../calls/call.ts';

const DEFAULTS: ReplacementPolicy = {
  calls: 'WithState',
  keepHeaders: [],
  giveUpAfterMs: 10_000,
  maxPerCall: 3,
};

/** The settings by which the server of a call is replaced. */
export function policyOf({ servers: [, server] }: Call): ReplacementPolicy {
  const given = server?.settings?.replacement;
  return given ? { ...DEFAULTS, ...given } : DEFAULTS;
}

/** Whether the pods replace the servers of a target by themselves. */
export function replacesServers({ whenServerDrains, whenServerLost }: TargetConfig): boolean {
  return whenServerLost === 'Replace' || whenServerDrains === 'Replace';
}

/** The site of the server that a call would lose; '' for none. */
export function siteOfCallee({ record, servers: [, server] }: Call): string {
  return record.legs[1].site || (server?.site ?? '');
}
