import { isSecure } from '../../../common/transport.ts';
import type { Leg } from '../../../dialog/record/record.ts';
import { isBound, pathKey, type Path } from '../../transport/path.ts';

/** All that is known about the ways to the endpoint of a leg. */
export interface PathFacts {
  /** This pod. */
  readonly self: string;
  /** The flow of the leg, unless it is known to have ended. */
  readonly own: Path | undefined;
  /** Other living flows of the same trunk or device, newest first. */
  readonly ofPeer: readonly Path[];
  /** What the Route or Contact leads to, or else the source. */
  readonly named: readonly Path[];
  /** The address of the leg's server in its target. */
  readonly listed: Path | undefined;
  /** The server is known to take requests at its listed address, which therefore goes before its source. */
  readonly prefersListed: boolean;
  /** A NAT or load balancer has changed the source of the endpoint, and nothing shows that it has an address of its own. */
  readonly isTranslated: boolean;
  /** The listener has UDP. */
  readonly hasUdp: boolean;
}

/**
 * The paths to a leg, best first: its own flow, other flows of its peer, its Route or Contact, and the address in its target. None is less
 * secure than the leg. Over UDP, an endpoint with an address of its own is tried there first, which saves a hop through another pod.
 * A connection that the pod has opened for other calls is a guess, and follows the Route or Contact.
 */
export function listPaths(leg: Leg, facts: PathFacts): Path[] {
  const { isTranslated, named, ofPeer, own, self } = facts;
  const isNamed = (path: Path): boolean => named.some((each) => !each.guess && isSamePlace(each, path));
  const isOwnFirst = own !== undefined && (own.guess !== 'open' || isNamed(own));
  const flows = isOwnFirst ? [own, ...ofPeer] : ofPeer;
  const addresses = addressesOf(facts, isOwnFirst ? undefined : own);
  const needsFlow = leg.transport !== 'UDP' || leg.connectedTo !== '' || isTranslated;
  const known = new Set<string>();
  const paths = (needsFlow ? [...flows, ...addresses] : [...addresses, ...flows]).filter((path) => {
    const key = pathKey(path, self);
    const isNew = !known.has(key);
    known.add(key);
    return isNew && path.address !== '' && (isSecure(path.transport) || !isSecure(leg.transport));
  });
  // A path is no guess if the endpoint has named it, or if there is no dialog yet by which a guess could be confirmed.
  return paths.map((path) =>
    path.guess && (isNamed(path) || leg.localTag === '') ? { ...path, guess: undefined } : path,
  );
}

export function isSamePlace(one: Path, other: Path): boolean {
  return one.address === other.address && one.port === other.port && one.transport === other.transport;
}

function addressesOf(
  { hasUdp, listed, named, prefersListed }: PathFacts,
  shared: Path | undefined,
): readonly Path[] {
  const source = named.find(({ kind }) => kind === 'source');
  const others = prefersListed ? [shared, listed, source] : [shared, source, listed];
  const all = [...named.filter((each) => each !== source), ...others.filter((each) => each !== undefined)];
  const last = all.at(-1);
  // If TCP is refused, UDP is tried last (RFC 3261 §18.1.1).
  const mayUseUdp = hasUdp && named.some(({ kind, transport }) => transport === 'TCP' && kind !== 'source');
  return last && mayUseUdp ? [...all, { ...last, kind: 'datagram', transport: 'UDP' }] : all;
}

/** The path of a leg that has none: sending along it fails. */
export function nowhere({ listener, peer, transport }: Leg): Path {
  return { listener, transport, address: '', port: peer.port };
}

/** The paths of a leg that a request outside its dialog tries. The new leg must not come to depend on a flow that the old one can do without. */
export function pathsOfNewRequest(leg: Leg, paths: readonly Path[]): Path[] {
  const mayBind = leg.transport !== 'UDP' || leg.connectedTo !== '';
  const [first = nowhere(leg), ...rest] = paths.filter((path) => mayBind || !isBound(path) || !path.via);
  return first.kind === 'own'
    ? [first]
    : [first, ...rest.filter(({ transport }) => transport === first.transport)];
}
