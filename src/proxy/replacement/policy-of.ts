import type { ReplacementPolicy } from '../../replacement/policy.ts';
import type { TargetConfig } from '../../schema/config/proxy-config.ts';
import type { Call } from '../calls/call.ts';
import type { Place, Ways } from '../cluster/ways.ts';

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

/** Where the server is that a call would lose. */
export function placeOfCallee({ record, servers }: Call, ways: Ways): Place {
  return ways.placeOfServer(record.legs[1], servers[1]);
}
