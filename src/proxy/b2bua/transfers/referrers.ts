import { canonicalHost } from '../../../common/ip-address.ts';
import type { Leg } from '../../../dialog/record/record.ts';
import { parseUri, uriOf } from '../../../sip/index.ts';
import type { ServerHandle } from '../../transactions/handles.ts';

/**
 * Whether a request comes from where the server of a leg was when its dialog began: its source address, or, behind a
 * Kubernetes Service or a proxy, the address that it named in Contact or Record-Route. Whoever has the token of a call
 * can move the leg elsewhere, so later addresses prove nothing.
 */
export function isFromServer(leg: Leg, { flow }: Pick<ServerHandle, 'flow'>): boolean {
  const source = canonicalHost(flow.address);
  const [route = ''] = leg.routeSet;
  const named = [uriOf(route), leg.firstContact || leg.remoteTarget].map((uri) => parseUri(uri)?.host);
  return [leg.server?.address, (leg.firstPeer ?? leg.peer).address, ...named].some(
    (host) => host !== undefined && canonicalHost(host) === source,
  );
}
