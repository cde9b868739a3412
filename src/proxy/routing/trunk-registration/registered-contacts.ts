import { hostPortKey, splitHostPort } from '../../../common/host-port.ts';
import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import { H, isSameDestination, parseUri, uriOf, uriPort, type SipMessage } from '../../../sip/index.ts';
import type { ClusterAddresses } from '../../cluster/cluster-addresses.ts';
import { listedWithUri } from '../location/listed-contact.ts';
import type { Listeners } from '../../transport/listeners.ts';

/** What the 2xx to a REGISTER of the pod lists. */
export interface RegisteredContacts {
  /** The value of Contact that leads to this pod; undefined if there is none. */
  own: string | undefined;
  /** URIs that are left from earlier registrations of the cluster. */
  stale: string[];
}

export interface RegisteredContactsParts {
  readonly addresses: ClusterAddresses;
  readonly listeners: Listeners;
}

/**
 * Reads the response to a REGISTER for the URI `contact` (RFC 3261 §10.2.4). `isInUse` says whether a listed URI, which
 * leads to `pod`, is kept registered by another pod.
 */
export function registeredContacts(
  response: SipMessage,
  contact: string,
  { addresses, listeners }: RegisteredContactsParts,
  isInUse: (uri: string, pod: string) => boolean,
): RegisteredContacts {
  // A Contact with a token leads to a phone that has the same account.
  const ofPods = response.list(H.Contact).filter((each) => tokenOfUri(uriOf(each)) === undefined);
  const values = ofPods.filter((value) => {
    const { host = '', port = 0 } = splitHostPort(addressOf(value)) ?? {};
    return !isInUse(uriOf(value), addresses.podAt(host, port) ?? '');
  });
  const isOfThisPod = (value: string): boolean => listeners.addresses.has(addressOf(value));
  const listed = listedWithUri(values, contact);
  // Some registrars list the address that the request came from.
  const own =
    listed ?? values.find(isOfThisPod) ?? values.find((each) => addressOf(each) === sourceIn(response));
  const stale = values.filter((value) => {
    if (value === own || isSameDestination(uriOf(value), contact)) return false;
    // A Contact with an address of this pod may be another spelling of `contact`, unless that is listed beside it.
    return isOfThisPod(value) ? listed !== undefined : addresses.isNamedBy(parseUri(uriOf(value)));
  });
  return { own, stale: stale.map(uriOf) };
}

/** The host:port of a Contact; '' if it has none. */
function addressOf(value: string): string {
  const uri = parseUri(uriOf(value));
  return uri === undefined ? '' : hostPortKey(uri.host, uriPort(uri));
}

/** The host:port from which the registrar got the request, which may be that of a NAT (RFC 3581 §4). */
function sourceIn({ via }: SipMessage): string | undefined {
  const port = via?.rport === 0 ? via.port : (via?.rport ?? via?.port);
  return via && port !== undefined ? hostPortKey(via.received || via.host, port) : undefined;
}
