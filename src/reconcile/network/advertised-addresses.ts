import { networkBits } from '../../common/network-bits.ts';
import { ipFamily, isWildcard, parseAdvertised } from '../../schema/base/address.ts';
import type { AdvertisedStatus } from '../../schema/resources/advertised-schema.ts';
import type { AssignedAddress } from '../../schema/reports/control.ts';
import { filledIn, isDnsName, placeholdersIn } from '../../schema/resources/hostname-template.ts';
import { withoutScheme } from '../../schema/base/sip-address.ts';
import type { ClusterListener } from '../../schema/resources/sip-cluster.ts';
import { isAssigned } from './assigned-address.ts';
import type { PodView } from '../views/pod-view.ts';
import type { World } from '../views/world.ts';

/** How many characters of an invalid annotation a message quotes. */
const MAX_SHOWN_LENGTH = 80;

/** An address, or what is missing for it; undefined while the pod has no node or IP address. */
type Found<T> = T | string | undefined;

interface Source {
  address: string;
  port?: number;
}

/** What a pod should advertise, for the listeners whose address exists. */
export function wantedAddresses(world: World, pod: PodView): AdvertisedStatus[] {
  return world.spec.listeners.flatMap((listener) => {
    const found = addressOf(listener, pod, world);
    return typeof found === 'object'
      ? [{ listener: listener.name, ...found, transports: listener.transports }]
      : [];
  });
}

/** The addresses that the operator sends to a pod, by listener; undefined if there are none. */
export function assignedAddresses(world: World, pod: PodView): Record<string, AssignedAddress> | undefined {
  const entries = assignedListeners(world).flatMap((listener): [string, AssignedAddress][] => {
    const found = addressOf(listener, pod, world);
    if (typeof found !== 'object') return [];
    const isExternal = listener.advertise.from === 'NodeExternalIP';
    return [[listener.name, isExternal ? found : { ...found, internalMedia: true }]];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** What a pod lacks to have an address for every listener; undefined if it lacks nothing. */
export function missingAddress(world: World, pod: PodView): string | undefined {
  const found = assignedListeners(world).map((listener) => addressOf(listener, pod, world));
  const problems = new Set(found.filter((each) => typeof each === 'string'));
  return problems.size === 0 ? undefined : [...problems].join(', and ');
}

/**
 * The pods without an address to advertise, each with the cause. Ready pods with an older template are left out, since
 * they follow another spec.
 */
export function addressProblems(world: World): string[] {
  return world.pods.flatMap((pod) => {
    const isExempt = pod.dead || pod.terminating || (pod.ready && world.outdated.has(pod));
    const missing = isExempt ? undefined : missingAddress(world, pod);
    return missing === undefined ? [] : [`${pod.name} has no address to advertise: ${missing}`];
  });
}

/** The address from which a listener of a pod takes what it advertises; undefined while there is none. */
export function hostOf(listener: ClusterListener, pod: PodView, world: World): string | undefined {
  const source = sourceOf(listener, pod, world);
  return typeof source === 'object' ? source.address : undefined;
}

function assignedListeners({ spec }: World): ClusterListener[] {
  return spec.listeners.filter(({ advertise }) => isAssigned(advertise));
}

function addressOf(listener: ClusterListener, pod: PodView, world: World): Found<AssignedAddress> {
  const source = pod.node === '' ? undefined : sourceOf(listener, pod, world);
  if (typeof source !== 'object') return source;
  const { hostname, port: given } = listener.advertise;
  const port = source.port ?? given ?? listener.port + pod.ordinal * world.spec.portStep;
  if (hostname === undefined) return { address: source.address, port };
  const ip = source.address;
  if (ipFamily(ip) === 0 && placeholdersIn(hostname).includes('ip'))
    return `advertise.hostname has {ip}, but ${ip} is not an IP address`;
  const address = filledIn(hostname, {
    pod: pod.name,
    index: String(pod.ordinal),
    node: pod.node.replace(/\..*/, ''),
    ip: ip.toLowerCase().replace(/^:/, '0:').replace(/:$/, ':0').replaceAll(/[.:]/g, '-'),
    site: world.spec.sites?.self ?? '',
  });
  return isDnsName(address)
    ? { address, port, ip }
    : `advertise.hostname gives ${address}, which is not a valid DNS name`;
}

function sourceOf(listener: ClusterListener, pod: PodView, world: World): Found<Source> {
  const { from, map } = listener.advertise;
  switch (from) {
    case 'PodIP':
      return parseAdvertised(pod.object.podIP);
    case 'HostIP':
      return parseAdvertised(pod.object.hostIP ?? '');
    case 'Map':
      return parseAdvertised(map?.[pod.name] ?? '') ?? 'advertise.map has no entry for it';
    case 'Annotation':
      return annotatedAddress(listener, pod);
    case 'NodeExternalIP':
      return nodeAddress(listener, pod, world);
  }
}

function annotatedAddress(listener: ClusterListener, { object }: PodView): Source | string {
  const { annotation = '' } = listener.advertise;
  const value = object.metadata.annotations?.[annotation];
  if (value === undefined) return `it lacks the annotation ${annotation}`;
  const source = parseAdvertised(withoutScheme(value) ?? '');
  if (source === undefined || isWildcard(source.address))
    return `its annotation ${annotation} must be host or host:port, is ${JSON.stringify(value.slice(0, MAX_SHOWN_LENGTH))}`;
  if (isReserved(source.address, listener)) return source;
  return `${source.address} in its annotation ${annotation} is not in reservedAddresses`;
}

function nodeAddress(listener: ClusterListener, { node, object }: PodView, world: World): Found<Source> {
  if (world.observed.nodesHidden !== undefined) return `the operator cannot read node ${node}`;
  const all = externalAddresses(world, node);
  if (all.length === 0) return `node ${node} has no address of type ExternalIP`;
  const reserved = all.filter((each) => isReserved(each, listener));
  const address = inFamilyOf(object.podIP, reserved);
  return address === undefined
    ? `${all.join(' and ')} of node ${node} is not in reservedAddresses`
    : { address };
}

function isReserved(address: string, { reservedAddresses }: ClusterListener): boolean {
  if (reservedAddresses === undefined) return true;
  if (ipFamily(address) === 0) return false;
  return reservedAddresses.some((network) => networkBits(address).startsWith(networkBits(network)));
}

/** The external address of the node of a media relay, preferably in the IP family of `internal`. */
export function externalAddress(world: World, node: string, internal: string): string | undefined {
  return inFamilyOf(internal, externalAddresses(world, node));
}

function externalAddresses({ observed }: World, node: string): string[] {
  return observed.nodes.find(({ metadata }) => metadata.name === node)?.externalAddresses ?? [];
}

function inFamilyOf(internal: string, addresses: readonly string[]): string | undefined {
  return addresses.find((address) => address.includes(':') === internal.includes(':')) ?? addresses[0];
}
