/**
 * The names by which legs and flows are known to belong to one peer. Many devices may share an address, so an address alone is no name.
 * Each name has a part that the sender has proven, such as an account or the source address of a target, and a part that tells the devices
 * or servers there apart.
 */
import { isIP } from 'node:net';
import { canonicalHost } from '../../../common/ip-address.ts';
import { defaultPort, isSecure } from '../../../common/transport.ts';
import type { Leg, PeerAddress } from '../../../dialog/record/record.ts';
import { nextHopUri } from '../../../dialog/messages/route-set.ts';
import {
  H,
  headerParam,
  parseUri,
  uriOf,
  uriTransport,
  userAtHost,
  type SipMessage,
} from '../../../sip/index.ts';
import type { Flow } from '../../transport/flow.ts';

/** Stands in a name for the source address if the sender has a verified certificate for its host. */
export const CERTIFIED = 'certified';
const MAX_HOST = 253;

/** Where a server says that it takes requests. */
export interface ServerPlace extends PeerAddress {
  /** Also true if a load balancer has ended the TLS. */
  readonly hasTls: boolean;
}

type Channel = Pick<Flow, 'listener' | 'transport'>;

/** The proof of a server in the `sources` of a target. Tenants that share such an address do not share its flows. */
export function tenantAt(address: string, target: string): string {
  return `${address}/${target}`;
}

/** The name of a trunk's server. `proof` is the source address, {@link CERTIFIED}, or the result of {@link tenantAt}. */
export function serverName({ listener, transport }: Channel, proof: string, place: ServerPlace): string {
  return [listener, transport, proof, place.address, place.port, place.hasTls].join(' ');
}

/** The name of a registered device. `device` is its `+sip.instance`, or a former flow from {@link flowMark}. */
export function deviceName(listener: string, aor: string, device: string): string {
  return [listener, aor, device].join('\n');
}

export function flowMark({ address, port }: PeerAddress): string {
  return `${address} ${String(port)}`;
}

/**
 * What the sender of a request calls itself: in its Via, and in its Record-Route or Contact. A proxied request's
 * Contact is ignored.
 */
export function placesIn(request: SipMessage, flow: Flow): ServerPlace[] {
  const { contact, via, vias } = request;
  if (!via) return [];
  const hasTls = isSecure(flow.transport) || via.transport.toUpperCase() === 'TLS';
  const [route] = request.list(H.RecordRoute);
  const uri = route === undefined ? vias.length === 1 && contact?.uri : uriOf(route);
  const sentBy = placeAt(via, hasTls);
  const named = uri ? placeAt(parseUri(uri), hasTls) : undefined;
  return [sentBy, named].filter((each) => each !== undefined);
}

/** The names of the trunk to which a leg may belong. */
export function serverNamesOf(leg: Leg): string[] {
  const { peer, server, transport } = leg;
  if (leg.account !== '' || leg.login !== '') return [];
  const uri = nextHopUri(leg);
  const place = placeAt(parseUri(uri), isSecure(transport) || uriTransport(uri) === 'TLS');
  if (!place) return [];
  const names = [serverName(leg, server?.address ?? peer.address, place), serverName(leg, CERTIFIED, place)];
  if (leg.sharedSource !== '') names.push(serverName(leg, tenantAt(peer.address, leg.target), place));
  // A server with a DNS name in its dialogs may have its address in Via.
  if (server && isIP(place.address) === 0)
    names.push(serverName(leg, server.address, { ...place, ...server }));
  return names;
}

/** The names of the registered device to which a leg may belong: by its instance, and by the flow over which its call began. */
export function deviceNamesOf(leg: Leg): string[] {
  const marks = [instanceAt(leg), leg.firstPeer && flowMark(leg.firstPeer), flowMark(leg.peer)];
  const known = marks.filter((each) => each !== undefined);
  return aorsOf(leg).flatMap((aor) => known.map((device) => deviceName(leg.listener, aor, device)));
}

/** The `+sip.instance` of a leg's endpoint in lower case. Anybody can write one, so it counts only with a password or a binding. */
export function instanceAt({ account, contactParams, login }: Leg): string | undefined {
  if (account === '' && login === '') return undefined;
  return headerParam(`<sip:device.invalid>${contactParams}`, '+sip.instance')?.toLowerCase();
}

/** The addresses of record under which the endpoint of a leg may be registered: at the pods, and at a registrar. */
export function aorsOf({ account, login, registeredAs, remote }: Leg): string[] {
  if (account !== '') return [account];
  const inFrom = userAtHost(uriOf(remote)).toLowerCase();
  const aors = login === '' ? [inFrom] : [login.toLowerCase(), inFrom];
  return registeredAs === '' || aors.includes(registeredAs) ? aors : [...aors, registeredAs];
}

function placeAt(
  named: { readonly host: string; readonly port: number | undefined } | undefined,
  hasTls: boolean,
): ServerPlace | undefined {
  if (!named || named.host === '' || named.host.length > MAX_HOST) return undefined;
  return {
    address: canonicalHost(named.host),
    port: named.port ?? defaultPort(hasTls ? 'TLS' : 'UDP'),
    hasTls,
  };
}
