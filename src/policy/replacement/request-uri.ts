import { splitHostPort } from '../../common/host-port.ts';
import { canonicalHost } from '../../common/ip-address.ts';
import { replacementAt } from '../../dialog/record/either-leg.ts';
import type { DialogRecord, Leg, LegIndex, Replacement } from '../../dialog/record/record.ts';
import { parseUri, uriOf, withHostPort, withUser } from '../../sip/index.ts';

/**
 * The Request-URI for a new server at `hostPort`: the one that the first server got. If it names that server, or one of the `hosts` of the
 * target, it names the new one instead.
 */
export function uriAtNewServer(
  record: DialogRecord,
  leg: LegIndex,
  hosts: readonly string[],
  hostPort: string,
): string {
  const { legs } = record;
  const replacement = replacementAt(record, leg);
  // A server that has placed the call never got a Request-URI, so one is built from the user in its From.
  if (leg === 0 && !replacement?.dialled) return uriOfCaller(record, hostPort);
  const { rewrites, sentRequestUri } = replacement?.dialled ?? record;
  if (rewrites.some(({ requestUri }) => requestUri?.domain !== undefined)) return sentRequestUri;
  const first = firstHostOf(replacement, legs[leg]);
  const host = canonicalHost(parseUri(sentRequestUri)?.host ?? '');
  const isServer = [first, legs[leg].serverName, ...hosts].some((each) => canonicalHost(each) === host);
  return isServer && host !== '' ? withHostPort(sentRequestUri, hostPort) : sentRequestUri;
}

function uriOfCaller({ legs: [caller] }: DialogRecord, hostPort: string): string {
  const user = parseUri(uriOf(caller.remote))?.user ?? '';
  return user === '' ? `sip:${hostPort}` : withUser(`sip:${hostPort}`, user);
}

function firstHostOf(replacement: Replacement | undefined, { server }: Leg): string {
  return splitHostPort(replacement?.formerServers[0] ?? '')?.host ?? server?.address ?? '';
}
