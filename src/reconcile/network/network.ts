import type { V1NetworkPolicy, V1NetworkPolicyPort } from '@kubernetes/client-node';
import { ANNOTATIONS, LABELS } from '../../schema/resources/annotations.ts';
import type { KubeObject, ObjectMeta, Resource } from '../../schema/resources/object-type.ts';
import { ownPorts } from '../../schema/resources/pod-ports.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { isPlainObject } from '../../common/plain-object.ts';
import { without } from '../../common/without.ts';
import { digest } from '../digest.ts';
import { formerPolicyPorts } from './former-ports.ts';
import { withStoredNodes } from '../nodes/remembered-nodes.ts';
import { ownedMetadata } from '../owner.ts';
import { podPorts, sipPorts, type PodPort } from './pod-ports.ts';
import { podsOf, unwantedServices, wantedServices, type Service } from './services.ts';
import type { Step } from '../step.ts';
import type { World } from '../views/world.ts';

type NetworkPolicy = Resource<'NetworkPolicy', V1NetworkPolicy, 'spec'>;

/**
 * The NetworkPolicy of the pods. `operatorNamespace` is where the operator runs. `former` has the SIP ports that only
 * outdated pods still use.
 */
export function networkPolicy(
  cluster: ObjectMeta,
  spec: SipClusterSpec,
  operatorNamespace: string,
  former: readonly V1NetworkPolicyPort[] = [],
): NetworkPolicy {
  const { httpFrom, meshFrom = [] } = spec.networkPolicy;
  const { mesh, control, http } = podPorts(ownPorts(spec));
  // Ports are named, because their numbers differ between the pods with a `portStep`, and while a rollout changes them.
  const ports = (all: readonly PodPort[]): V1NetworkPolicyPort[] =>
    all.map(({ name, protocol }) => ({ protocol, port: name }));
  const pods = { podSelector: { matchLabels: podsOf(cluster) } };
  // With sites and without `meshFrom`, the mesh is open to all: only the user knows the addresses of the other sites.
  const isMeshOpen = spec.sites !== undefined && meshFrom.length === 0;
  // No SipCluster can give its pods this label, so it selects only the operator.
  const operator = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': operatorNamespace } },
    podSelector: { matchLabels: { [LABELS.component.key]: 'operator' } },
  };
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: ownedMetadata(cluster, cluster.name),
    spec: {
      podSelector: { matchLabels: podsOf(cluster) },
      policyTypes: ['Ingress'],
      ingress: [
        { ports: [...ports(sipPorts(spec.listeners)), ...former] },
        { ...(httpFrom.length > 0 && { from: [...httpFrom] }), ports: ports(http) },
        { ...(!isMeshOpen && { from: [pods, operator, ...meshFrom] }), ports: ports(mesh) },
        { from: [operator], ports: ports(control) },
      ],
    },
  };
}

/** Creates, corrects or deletes the Services and the NetworkPolicy of the cluster. */
export function networkSteps(world: World): Step[] {
  const { spec, observed } = world;
  const { metadata } = observed.cluster;
  return [
    // Deletions come first, because a node port or a reserved address may pass from one Service to another.
    ...unwantedServices(world).map((live) =>
      removal(live, `deleting Service ${live.metadata.name}: the spec no longer has it`),
    ),
    ...wantedServices(world).flatMap((service) => stepsFor(world, withStoredNodes(service, world), true)),
    ...stepsFor(
      world,
      networkPolicy(metadata, spec, observed.operator.namespace, formerPolicyPorts(world)),
      spec.networkPolicy.enabled,
    ),
  ];
}

function stepsFor({ observed }: World, desired: Service | NetworkPolicy, isEnabled: boolean): Step[] {
  const { kind, metadata } = desired;
  const { objects = [] } = observed.cluster;
  const live = objects.find((each) => each.kind === kind && each.metadata.name === metadata.name);
  const what = `${kind} ${metadata.name}`;
  if (!isEnabled)
    return live === undefined ? [] : [removal(live, `deleting ${what}: it is disabled in the spec`)];
  const object = withDigest(desired);
  // An adopted object may have further owners.
  const compared = { ...object, metadata: without(object.metadata, 'ownerReferences') };
  if (live !== undefined && isApplied(compared, live)) return [];
  const reason = `${live === undefined ? 'creating' : 'updating'} ${what}`;
  return [{ type: 'applyObject', object, reason }];
}

function removal({ kind, metadata }: KubeObject, reason: string): Step {
  return { type: 'deleteObject', kind, name: metadata.name, uid: metadata.uid ?? '', reason };
}

/** Adds a hash of all applied fields. Without it, a field that is not applied any more could not be detected and removed. */
function withDigest(desired: KubeObject): KubeObject {
  const { metadata } = desired;
  const hash = digest({
    ...desired,
    metadata: { labels: metadata.labels, annotations: metadata.annotations },
  });
  const annotations = { ...metadata.annotations, [ANNOTATIONS.appliedHash.key]: hash };
  return { ...desired, metadata: { ...metadata, annotations } };
}

/**
 * Whether the live object has all desired values. Fields that others have set are ignored. Lists must have the same entries in any order.
 */
export function isApplied(desired: unknown, live: unknown): boolean {
  if (Object.is(desired, live)) return true;
  if (Array.isArray(desired)) return Array.isArray(live) && isListApplied(desired, live);
  if (!isPlainObject(desired) || !isPlainObject(live)) return false;
  return Object.entries(desired).every(([key, value]) => value === undefined || isApplied(value, live[key]));
}

function isListApplied(desired: readonly unknown[], live: readonly unknown[]): boolean {
  return (
    desired.length === live.length && desired.every((item) => live.some((each) => isApplied(item, each)))
  );
}
