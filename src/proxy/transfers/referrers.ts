import { canonicalHost } from '../../common/ip-address.ts';
import type { Leg, LegIndex } from '../../dialog/record.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { parseUri, uriOf } from '../../sip/index.ts';
import type { Call } from '../calls/call.ts';
import type { ServerHandle } from '../transactions/handles.ts';
import type { KnownTargets } from '../transport/known-targets.ts';

export interface ReferrersParts {
  readonly config: ProxyConfig;
  readonly knownTargets: KnownTargets;
}

/** Whether the endpoint of a leg belongs to a target with `transfers: Handle`, even if this pod does not know it as one of its servers. */
export function isOfHandledTarget(
  parts: ReferrersParts,
  { record, servers }: Call,
  index: LegIndex,
): boolean {
  const { firstPeer, peer, site, target } = record.legs[index];
  if (target !== '')
    return (parts.knownTargets.named(target) ?? servers[index]?.settings)?.transfers === 'Handle';
  // A pod takes no address that it does not reach for one of a target.
  const source = canonicalHost((firstPeer ?? peer).address);
  return parts.config.targets.some(
    ({ addresses, transfers }) =>
      transfers === 'Handle' &&
      addresses.some((each) => each.site === site && canonicalHost(each.address) === source),
  );
}

/**
 * Whether a request comes from where the server of a leg was when its dialog began: its address, or behind a Service or a proxy, the one that it
 * has named itself. Whoever has the token of a call can move the leg elsewhere, so later addresses prove nothing.
 */
export function isFromServer(leg: Leg, { flow }: Pick<ServerHandle, 'flow'>): boolean {
  const source = canonicalHost(flow.address);
  const [route = ''] = leg.routeSet;
  const named = [uriOf(route), leg.firstContact || leg.remoteTarget].map((uri) => parseUri(uri)?.host);
  return [leg.server?.address, (leg.firstPeer ?? leg.peer).address, ...named].some(
    (host) => host !== undefined && canonicalHost(host) === source,
  );
}
