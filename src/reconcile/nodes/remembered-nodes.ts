// Which nodes a cluster remembers. If a listener advertises an address of its node, peers are configured with these
// addresses, so the cluster keeps the first `replicas` nodes on which it has served. `node-rule.ts` puts pods on them.

import { sortedBy } from '../../common/order.ts';
import { jsonIn } from '../../common/plain-object.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { KubeObject } from '../../schema/resources/object-type.ts';
import { HEADLESS_SERVICES } from '../../schema/resources/service-schema.ts';
import type { ClusterListener, SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { rememberedNodeList, type RememberedNode } from '../../schema/status/cluster-status-schema.ts';
import { hostOf } from '../network/advertised-addresses.ts';
import { serviceOf } from '../pods/leave-facts.ts';
import { drainReason } from '../pods/node-drain.ts';
import { isAllowed } from '../pods/node-fit.ts';
import { standInSpec } from '../pods/rollout-trial.ts';
import type { ObservedCluster } from '../views/observed.ts';
import type { PodView } from '../views/pod-view.ts';
import { nodeOf, type World } from '../views/world.ts';

/** The listeners that advertise an address of the node. With `hostNetwork`, the address of a pod is one. */
export function nodeListeners({ hostNetwork, listeners }: SipClusterSpec): ClusterListener[] {
  const sources = ['HostIP', 'NodeExternalIP', ...(hostNetwork ? ['PodIP'] : [])];
  return listeners.filter(({ advertise }) => sources.includes(advertise.from));
}

/** The remembered nodes, the oldest first. Nothing is learned or forgotten while the operator cannot read nodes. */
export function rememberedNodes(world: World): readonly RememberedNode[] {
  const { observed, pods, spec } = world;
  if (nodeListeners(spec).length === 0) return [];
  const former = storedNodes(observed.cluster);
  if (observed.nodes.length === 0) return former;
  const serving = sortedBy(
    pods.filter((pod) => isServing(pod, world)),
    ({ createdAtMs }) => [createdAtMs],
  );
  const names = new Set([
    ...former.map(({ name }) => name).filter((name) => isKept(name, world)),
    ...serving.filter((pod) => isWorthKeeping(pod, world)).map(({ node }) => node),
  ]);
  return [...names].slice(0, spec.replicas).map((name) => {
    const known = former.find((each) => each.name === name);
    const pod = serving.find(({ node }) => node === name);
    const addresses = pod === undefined ? [] : addressesOf(pod, world);
    return { ...known, name, addresses: addresses.length > 0 ? addresses : (known?.addresses ?? []) };
  });
}

/** The nodes that the last plan has remembered. A restore drops the status, but brings back the copy on the Service of the mesh. */
export function storedNodes({ metadata, objects = [], status }: ObservedCluster): readonly RememberedNode[] {
  if (status?.nodes !== undefined) return status.nodes;
  const name = meshServiceName(metadata.name);
  const service = objects.find((each) => each.kind === 'Service' && each.metadata.name === name);
  const copy = service?.metadata.annotations?.[ANNOTATIONS.nodes.key] ?? '';
  return rememberedNodeList.sanitise(jsonIn(copy)) ?? [];
}

/** Adds the copy that `storedNodes` reads to a Service, if it is that of the mesh. */
export function withStoredNodes<Service extends KubeObject>(service: Service, world: World): Service {
  const { metadata } = service;
  if (metadata.name !== meshServiceName(world.cluster)) return service;
  const nodes = rememberedNodes(world).map(({ name, addresses }) => ({ name, addresses }));
  if (nodes.length === 0) return service;
  return {
    ...service,
    metadata: { ...metadata, annotations: { [ANNOTATIONS.nodes.key]: JSON.stringify(nodes) } },
  };
}

function meshServiceName(cluster: string): string {
  return `${cluster}-${HEADLESS_SERVICES.mesh}`;
}

/** A node in a message, such as `192.0.2.1 (node n1)`. */
export function nodeText({ addresses, name }: RememberedNode): string {
  return addresses.length === 0 ? `node ${name}` : `${addresses.join(' and ')} (node ${name})`;
}

/** A node that the spec no longer allows is kept for as long as it has a pod, so that a change which is rolled back costs no address. */
function isKept(name: string, world: World): boolean {
  const node = nodeOf({ node: name }, world);
  if (node === undefined) return false;
  if (world.pods.some((pod) => pod.node === name && !pod.dead)) return true;
  return isAllowed(standInSpec(world) ?? world.spec, node);
}

function isServing(pod: PodView, world: World): boolean {
  return !pod.dead && !pod.terminating && serviceOf(pod, world) === 'serving';
}

function isWorthKeeping(pod: PodView, world: World): boolean {
  return nodeOf(pod, world) !== undefined && drainReason(pod, world) === undefined;
}

/** The addresses of its node that a pod advertises. */
export function addressesOf(pod: PodView, world: World): string[] {
  return [...new Set(nodeListeners(world.spec).flatMap((listener) => hostOf(listener, pod, world) ?? []))];
}
