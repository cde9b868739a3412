import type { AddressAndPort } from '../schema/address.ts';
import type { ClusterListener } from '../schema/sip-cluster.ts';
import type { PodView } from './pod-view.ts';
import type { World } from './world.ts';

/** Advertised addresses that depend on the node of the pod, by listener; undefined if there are none. */
export function advertisedAddresses(world: World, pod: PodView): Record<string, AddressAndPort> | undefined {
  const listeners = externalListeners(world);
  const address = externalAddress(world, pod.node, pod.object.podIP);
  if (listeners.length === 0 || address === undefined) return undefined;
  const offset = pod.ordinal * world.spec.portStep;
  return Object.fromEntries(
    listeners.map(({ name, port, advertise }) => [name, { address, port: advertise.port ?? port + offset }]),
  );
}

/** Nodes without the external address that a listener should advertise. */
export function addressProblems(world: World): string[] {
  if (externalListeners(world).length === 0) return [];
  const pods = world.pods.filter(({ dead, node }) => !dead && node !== '');
  const without = pods
    .filter((pod) => externalAddress(world, pod.node, pod.object.podIP) === undefined)
    .map(({ node }) => node);
  return [...new Set(without)].map((node) => `node ${node} has no address of type ExternalIP`);
}

function externalListeners({ spec }: World): ClusterListener[] {
  return spec.listeners.filter(({ advertise }) => advertise.from === 'NodeExternalIP');
}

/** The external address of a node, preferably in the IP family of `internal`. */
export function externalAddress({ observed }: World, node: string, internal: string): string | undefined {
  const found = observed.nodes.find(({ metadata }) => metadata.name === node);
  const all = found?.externalAddresses ?? [];
  const isSix = internal.includes(':');
  return all.find((address) => address.includes(':') === isSix) ?? all[0];
}
