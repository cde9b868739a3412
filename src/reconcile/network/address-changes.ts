import { formatHostPort } from '../../common/host-port.ts';
import type { AdvertisedStatus } from '../../schema/resources/advertised-schema.ts';
import type { ControlState } from '../../schema/reports/control.ts';
import { placeholdersIn } from '../../schema/resources/hostname-template.ts';
import { assignedAddresses, missingAddress, wantedAddresses } from './advertised-addresses.ts';
import type { PodView } from '../views/pod-view.ts';
import { shardsOn, type World } from '../views/world.ts';

// Decides when a pod gets its first advertised address, and when it changes to another. SIP endpoints know the address
// in use, so a pod changes it only after its calls have moved to other pods.

/** The addresses in the state of a pod. `draining` has the names of the pods that are drained. */
export function addressState(
  world: World,
  pod: PodView,
  draining: Pick<ReadonlySet<string>, 'has'>,
): Pick<ControlState, 'addresses' | 'changeAddresses'> {
  const addresses = world.clock.hasReached(publishedAtMs(pod, world))
    ? assignedAddresses(world, pod)
    : undefined;
  if (addresses === undefined) return {};
  if (changeOf(pod, world) === undefined) return { addresses };
  const isDrained = draining.has(pod.name) && shardsOn(pod, world) === 0;
  const canTake = (other: PodView): boolean =>
    (other.ready || isOpen(other)) && (!draining.has(other.name) || changeOf(other, world) !== undefined);
  // If no other pod can take the calls, the address changes at once, so that at least new calls get the right address.
  return isDrained || !othersOf(pod, world).some(canTake)
    ? { addresses, changeAddresses: true }
    : { addresses };
}

/** Why a pod should be drained because of its address; undefined if it should not, or if it is the turn of a pod in `draining`. */
export function addressDrain(
  pod: PodView,
  world: World,
  draining: Pick<ReadonlySet<string>, 'has'>,
): string | undefined {
  const loss = lossOf(pod, world);
  const change = changeOf(pod, world);
  if (loss === undefined && change === undefined) return undefined;
  const takers = othersOf(pod, world).filter(
    (other) => other.ready && other.report?.status.ready === true && lossOf(other, world) === undefined,
  );
  if (loss !== undefined) return takers.length > 0 ? `${pod.name} has lost its address: ${loss}` : undefined;
  const isNext = !world.pods.some((each) => draining.has(each.name) && changeOf(each, world) !== undefined);
  const isFree = !pod.ready && shardsOn(pod, world) === 0;
  return isFree || (isNext && takers.length > 0)
    ? `${pod.name} changes its address ${change ?? ''}`
    : undefined;
}

/** What a pod that has no address yet waits for; undefined if it does not wait. */
export function addressWait(pod: PodView, world: World): string | undefined {
  if (isOpen(pod)) return undefined;
  const missing = missingAddress(world, pod);
  if (missing !== undefined) return `it has no address to advertise: ${missing}`;
  return world.clock.hasReached(publishedAtMs(pod, world))
    ? undefined
    : 'it waits for dns.lag, so that its name leads to it';
}

/** `status.pods[].advertised`. Pods that have yet to report their addresses have those of the spec that they started with. */
export function advertisedStatus(pod: PodView, world: World): readonly AdvertisedStatus[] {
  if (isOpen(pod)) return inUse(pod);
  if (!world.outdated.has(pod)) return wantedAddresses(world, pod);
  return world.observed.cluster.status?.pods.find(({ uid }) => uid === pod.uid)?.advertised ?? [];
}

/**
 * When the host name of a pod can be expected to resolve to it. New pods reuse the names of former ones, so a host name
 * with `{pod}` or `{index}` leads elsewhere, or nowhere, until `dns.lag` has passed.
 */
function publishedAtMs(pod: PodView, { spec }: World): number {
  const { lagMs = 0 } = spec.dns ?? {};
  if (lagMs === 0 || isOpen(pod)) return -Infinity;
  const used = spec.listeners.flatMap(({ advertise }) => placeholdersIn(advertise.hostname ?? ''));
  if (!used.includes('pod') && !used.includes('index')) return -Infinity;
  return (pod.object.runningSinceMs ?? pod.startedAtMs) + lagMs;
}

/** `from A to B` if a pod should advertise another address than it does. */
function changeOf(pod: PodView, world: World): string | undefined {
  if (!canChange(pod, world) || missingAddress(world, pod) !== undefined) return undefined;
  const assigned = assignedAddresses(world, pod) ?? {};
  for (const used of inUse(pod)) {
    const wanted = assigned[used.listener];
    if (wanted !== undefined && shown(wanted) !== shown(used))
      return `from ${shown(used)} to ${shown(wanted)}`;
  }
  return undefined;
}

/**
 * Why the address that a pod advertises is no longer its own; undefined if it still is. An address from a node does not
 * count as lost while the operator cannot read the nodes.
 */
function lossOf(pod: PodView, world: World): string | undefined {
  const isKnown = world.observed.nodesHidden === undefined && world.observed.nodes.length > 0;
  const needsNode = world.spec.listeners.some(({ advertise }) => advertise.from === 'NodeExternalIP');
  return canChange(pod, world) && (isKnown || !needsNode) ? missingAddress(world, pod) : undefined;
}

/**
 * Whether the operator may change the address of a running pod. Outdated pods are excluded, because they may have other
 * ports than the spec.
 */
function canChange(pod: PodView, { outdated }: World): boolean {
  return isOpen(pod) && pod.reachable && !pod.dead && !pod.terminating && !outdated.has(pod);
}

function othersOf(pod: PodView, { pods }: World): PodView[] {
  return pods.filter((other) => other !== pod && other.reachable && !other.dead && !other.terminating);
}

function isOpen(pod: PodView): boolean {
  return inUse(pod).length > 0;
}

function inUse({ report }: PodView): readonly AdvertisedStatus[] {
  return report?.status.advertised ?? [];
}

function shown({ address, ip, port }: Pick<AdvertisedStatus, 'address' | 'ip' | 'port'>): string {
  return formatHostPort(address, port) + (ip === undefined ? '' : ` (${ip})`);
}
