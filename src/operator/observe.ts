// Converts the cached Kubernetes objects and the reports of the pods into `Observed`, the input of a plan.

import { defined } from '../common/defined.ts';
import { timeOf } from '../reconcile/views/pod-view.ts';
import { ANNOTATIONS } from '../schema/resources/annotations.ts';
import { checkClusterPolicy, type ClusterPolicy } from '../schema/resources/cluster-policy.ts';
import {
  checkDialogShardName,
  parseDialogShardSpec,
  type DialogShard,
} from '../schema/resources/dialog-shard.ts';
import type { KubeObject, ObjectMeta } from '../schema/resources/object-type.ts';
import { parsedSpec, parsedSpecInForce } from '../schema/resources/parsed-specs.ts';
import { MESH_PORT, PORT_NAMES, PROXY_CONTAINER } from '../schema/resources/pod-ports.ts';
import type { Parsed } from '../schema/base/problem.ts';
import {
  checkSipClusterChange,
  checkSipClusterLength,
  checkSipClusterName,
  checkSipClusterPods,
  type SipCluster,
  type SipClusterSpec,
} from '../schema/resources/sip-cluster.ts';
import { DEPRECATED_CLUSTER_FIELDS, DEPRECATED_SHARD_FIELDS } from '../migrations/deprecated-fields.ts';
import { upgraded } from '../migrations/field-upgrade.ts';
import {
  containerPort,
  type ConfigMap,
  type EndpointSlice,
  type Node,
  type Pod,
  type PodCondition,
  type PodDisruptionBudget,
  type Secret,
  type Service,
} from '../kube/objects.ts';
import {
  sanitise,
  type Observed,
  type ObservedCluster,
  type ObservedEndpoint,
  type ObservedNode,
  type ObservedOperator,
  type ObservedPod,
  type ObservedService,
  type ObservedShard,
} from '../reconcile/views/observed.ts';
import { TAKEN_OUT } from '../reconcile/network/service-endpoints.ts';
import { VERSION } from '../runtime/version.ts';
import { NO_LINK, type LinkView } from './links/pod-link.ts';
import { podTrouble, whyUnschedulable } from './pod-trouble.ts';
import type { Watched } from './selected-watches.ts';
import { siteKeyProblems, type SiteSecret } from './site-secret.ts';
import { keyIdsIn } from './steps/key-secret.ts';
import { targetServices } from './target-services.ts';

/** Objects of one cluster from the caches. */
export interface ClusterObjects {
  cluster: SipCluster;
  /** What the cluster may use; undefined if that is unknown, as for `rehome plan`. */
  policy?: ClusterPolicy;
  shards: readonly DialogShard[];
  pods: readonly Pod[];
  /** Names of pods that do not belong to the cluster. */
  takenNames?: readonly string[];
  /** The pods of all SipClusters. */
  allPods?: readonly Pod[];
  nodes: readonly Node[];
  /** Why the operator cannot read nodes; undefined if it can. */
  nodesHidden?: string;
  /** When each node last renewed its Lease, in milliseconds since 1970; absent if the operator cannot see Leases. */
  nodesRenewedAtMs?: ReadonlyMap<string, number>;
  configMap: ConfigMap | undefined;
  /** The Secret with the keys of all clusters of the namespace. */
  keySecret: Secret | undefined;
  /** The Secret with the keys that the sites share; absent without sites. */
  siteSecret?: SiteSecret | undefined;
  /** The Service of a target, by `namespace/name`. */
  serviceOf?: (key: string) => ServiceObjects;
  /** A ConfigMap with a part of a number table, by its name. */
  tablePartOf?: (name: string) => Watched<ConfigMap>;
  /** All objects with names that the operator uses, whoever owns them. */
  objects?: readonly KubeObject[];
  /** The last warning about each load balancer that does not work, by the name of its Service. */
  serviceWarnings?: Record<string, string>;
  disruptionBudget: PodDisruptionBudget | undefined;
}

/** Combines objects and reports of the pods into the input of the plan. */
export function observe(
  objects: ClusterObjects,
  linkOf: (podUid: string) => LinkView | undefined,
  operator: ObservedOperator,
): Observed {
  return sanitise({
    cluster: observeCluster({ ...objects, cluster: upgraded(objects.cluster, DEPRECATED_CLUSTER_FIELDS) }),
    shards: objects.shards.map((shard) => observeShard(upgraded(shard, DEPRECATED_SHARD_FIELDS))),
    pods: objects.pods.map((pod) => observePod(pod, linkOf(pod.metadata.uid ?? '') ?? NO_LINK)),
    services: observeServices(objects),
    ...(objects.serviceWarnings && { serviceWarnings: objects.serviceWarnings }),
    takenNames: [...(objects.takenNames ?? [])],
    ...(objects.allPods && { udpHostPorts: udpHostPortsOf(objects.allPods) }),
    nodes: objects.nodes.map((node) => {
      const renewedAtMs = objects.nodesRenewedAtMs?.get(node.metadata.name);
      return { ...observeNode(node), ...(renewedAtMs === undefined ? {} : { renewedAtMs }) };
    }),
    ...(objects.nodesHidden === undefined ? {} : { nodesHidden: objects.nodesHidden }),
    operator: { ...operator, version: VERSION },
  });
}

/**
 * The UDP host ports that these pods bind on all addresses. This covers `hostNetwork`, where Kubernetes gives each port
 * a `hostPort`.
 */
function udpHostPortsOf(pods: readonly Pod[]): number[] {
  const ports = pods
    .flatMap(({ spec }) => spec.containers)
    .flatMap(({ ports: own = [] }) => own)
    .filter(({ hostIP, protocol }) => protocol === 'UDP' && hostIP === undefined);
  return [...new Set(ports.flatMap(({ hostPort }) => hostPort ?? []))];
}

function observeServices({ cluster, serviceOf }: ClusterObjects): Record<string, ObservedService> {
  if (serviceOf === undefined) return {};
  return Object.fromEntries([...targetServices(cluster)].map((key) => [key, observeService(serviceOf(key))]));
}

function observeCluster(objects: ClusterObjects): ObservedCluster {
  const { cluster, configMap, disruptionBudget, keySecret } = objects;
  const accepted = acceptedOf(cluster);
  const parsed = readSpec(objects, accepted?.spec);
  const spec = parsed.ok ? parsed.value : undefined;
  return {
    metadata: cluster.metadata,
    spec,
    problems: parsed.ok ? [] : parsed.problems,
    written: cluster.spec,
    accepted,
    status: cluster.status,
    configMap: configMap && { data: configMap.data ?? {} },
    keys: keyIdsIn(keySecret, cluster.metadata.name),
    ...(keySecret && { keySecret: keySecret.metadata }),
    ...(objects.siteSecret && { siteKeyProblems: siteKeyProblems(objects.siteSecret) }),
    objects: [...(objects.objects ?? [])],
    disruptionBudget: disruptionBudget && {
      minAvailable: Number(disruptionBudget.spec.minAvailable ?? 0),
      unhealthyPodEvictionPolicy: disruptionBudget.spec.unhealthyPodEvictionPolicy,
    },
  };
}

/** The spec, if the cluster's name, the spec itself and its changes since the last valid one are valid, and the policy allows it. */
function readSpec(
  { cluster: { metadata, spec, status }, policy }: ClusterObjects,
  accepted: SipClusterSpec | undefined,
): Parsed<SipClusterSpec> {
  const tooLong = checkSipClusterLength(spec);
  if (tooLong.length > 0) return { ok: false, problems: tooLong };
  const parsed = parsedSpec(spec, status);
  const problems = [...checkSipClusterName(metadata.name)];
  if (!parsed.ok) return { ok: false, problems: [...problems, ...parsed.problems] };
  problems.push(...checkSipClusterPods(metadata.name, parsed.value));
  if (accepted !== undefined) problems.push(...checkSipClusterChange(accepted, parsed.value));
  if (policy !== undefined) problems.push(...checkClusterPolicy(parsed.value, metadata.namespace, policy));
  return problems.length === 0 ? parsed : { ok: false, problems };
}

function acceptedOf({ status }: SipCluster): ObservedCluster['accepted'] {
  const spec = parsedSpecInForce(status);
  return spec && { generation: status?.specInForce?.generation ?? 0, spec };
}

/** A DialogShard as input of the plan. */
export function observeShard({ metadata, spec, status }: DialogShard): ObservedShard {
  const parsed = parseDialogShardSpec(spec);
  const problems = [...checkDialogShardName(metadata.name), ...(parsed.ok ? [] : parsed.problems)];
  return { metadata, spec: parsed.ok && problems.length === 0 ? parsed.value : undefined, problems, status };
}

function observePod(pod: Pod, link: LinkView): ObservedPod {
  const { metadata, spec, status = {} } = pod;
  const { hostIP, phase = 'Pending', podIP = '' } = status;
  const { runAsUser } = spec.securityContext ?? {};
  const isMeshOnNode = spec.containers.some(({ ports = [] }) =>
    ports.some(({ name, hostPort }) => name === PORT_NAMES.mesh && hostPort !== undefined),
  );
  return defined({
    metadata,
    spec,
    nodeName: spec.nodeName ?? '',
    podIP,
    hostIP,
    meshPort: containerPort(pod, PORT_NAMES.mesh, MESH_PORT),
    meshHostIP: isMeshOnNode ? hostIP : undefined,
    runAsUser: typeof runAsUser === 'number' ? runAsUser : undefined,
    phase: phase as ObservedPod['phase'],
    ended: hasEnded(metadata, status),
    trouble: podTrouble(pod),
    unschedulable: whyUnschedulable(pod),
    ...observeProgress(status),
    ...link,
  });
}

/** Since when a pod has a node, runs, and is ready. */
function observeProgress({
  conditions,
  containerStatuses,
}: NonNullable<Pod['status']>): Pick<
  ObservedPod,
  'scheduledAtMs' | 'runningSinceMs' | 'ready' | 'readySinceMs' | 'takenOut'
> {
  const [scheduled, ready] = ['PodScheduled', 'Ready'].map((name) =>
    conditions?.find(({ type }) => type === name),
  );
  const startedAt = containerStatuses?.find(({ name }) => name === PROXY_CONTAINER)?.state?.running
    ?.startedAt;
  return {
    ...(isTrue(scheduled) && { scheduledAtMs: timeOf(scheduled?.lastTransitionTime) }),
    ...(startedAt !== undefined && { runningSinceMs: timeOf(startedAt) }),
    ready: isTrue(ready),
    readySinceMs: timeOf(ready?.lastTransitionTime),
    ...(ready?.reason === TAKEN_OUT && { takenOut: true }),
  };
}

/** Whether a pod has the annotation for a cordon. */
export function isCordoned(pod: Pod): boolean {
  return pod.metadata.annotations?.[ANNOTATIONS.cordon.key] !== undefined;
}

/**
 * Whether all containers of a pod have ended for good. Kubernetes restarts terminated containers, unless the pod has
 * ended or is being deleted.
 */
function hasEnded(
  { deletionTimestamp }: ObjectMeta,
  { phase, containerStatuses = [] }: NonNullable<Pod['status']> = {},
): boolean {
  const isOver = phase === 'Failed' || phase === 'Succeeded' || deletionTimestamp !== undefined;
  return (
    isOver &&
    containerStatuses.length > 0 &&
    containerStatuses.every(({ state }) => state?.terminated !== undefined)
  );
}

/** A node as input of the plan; without a Ready condition it counts as healthy. */
export function observeNode({ metadata, spec, status }: Node): ObservedNode {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  const addresses = status?.addresses ?? [];
  const taints = (spec.taints ?? []).filter(({ effect }) => effect !== 'PreferNoSchedule');
  return {
    metadata,
    unschedulable: spec.unschedulable ?? false,
    taints: taints.map(({ key }) => key),
    ready: ready === undefined || isTrue(ready),
    ...(status?.allocatable !== undefined && { allocatable: status.allocatable }),
    externalAddresses: addresses.filter(({ type }) => type === 'ExternalIP').map(({ address }) => address),
    networks: [
      ...addresses.filter(({ type }) => type.endsWith('IP')).map(({ address }) => address),
      ...(spec.podCIDRs ?? []),
    ],
  };
}

function isTrue(condition: PodCondition | undefined): boolean {
  return condition?.status === 'True';
}

/** The Service of a target from the caches. */
export interface ServiceObjects {
  endpoints: Watched<EndpointSlice>;
  /** Whether the operator watches the namespace of the Service. */
  isWatched: boolean;
  /** Whether the Service, or the pods of its media relays, have not been read yet. */
  isPending: boolean;
  /** Whether the Service is in the namespace of the SipCluster, or allows that namespace by an annotation. */
  isAllowed: boolean;
  service: Service | undefined;
  /** Whether the pod of a media relay behind the Service is cordoned. */
  isCordoned: (pod: string) => boolean;
}

const NOT_ALLOWED = `it does not exist, or its annotation ${ANNOTATIONS.allowFrom.key} does not allow this namespace`;

/** A Service as input of the plan. */
export function observeService(objects: ServiceObjects): ObservedService {
  const { endpoints, isAllowed, isPending, service, isCordoned } = objects;
  // The message must not reveal whether the Service exists, because its namespace has not allowed this one.
  if (!isAllowed) return { pending: isPending, ...(!isPending && { problem: NOT_ALLOWED }), endpoints: [] };
  const { objects: slices, hasSynced, failure } = endpoints;
  const pending = isPending || (!hasSynced && failure === undefined);
  // After a failure, the last known endpoints are used.
  const problem = problemOf(objects);
  return {
    pending,
    ...(problem !== undefined && !pending && { problem }),
    ...(service !== undefined && { ports: portsOf(service) }),
    ...(service?.spec.clusterIP === 'None' && { isHeadless: true }),
    endpoints: slices.flatMap((slice) => endpointsOf(slice, isCordoned)),
  };
}

function problemOf({ endpoints, isWatched, service }: ServiceObjects): string | undefined {
  if (isWatched && service === undefined) return 'the Service does not exist';
  if (service?.spec.type === 'ExternalName')
    return `it has no endpoints: write its name, ${service.spec.externalName ?? ''}, into addresses`;
  if (!endpoints.hasSynced) return endpoints.failure;
  return endpoints.objects.length === 0 ? 'it has no EndpointSlices' : undefined;
}

function portsOf({ spec }: Service): { name: string; port: number }[] {
  return (spec.ports ?? []).map(({ name = '', port }) => ({ name, port }));
}

/** The endpoints of a slice; a missing condition means ready (discovery.k8s.io/v1). */
function endpointsOf(
  { addressType, endpoints, ports }: EndpointSlice,
  isCordoned: ServiceObjects['isCordoned'],
): ObservedEndpoint[] {
  if (addressType === 'FQDN') return [];
  return (ports ?? []).flatMap(({ name: portName = '', port, protocol: transport = 'TCP' }) => {
    if (port === undefined || (transport !== 'UDP' && transport !== 'TCP')) return [];
    return (endpoints ?? []).flatMap(({ addresses, conditions, nodeName: node, targetRef }) => {
      const isCordonedPod = targetRef?.kind === 'Pod' && isCordoned(targetRef.name ?? '');
      const terminating = conditions?.serving === false ? 'unready' : 'serving';
      const cordoned = isCordonedPod || conditions?.terminating === true;
      return addresses.map((address): ObservedEndpoint => ({
        address,
        portName,
        port,
        transport,
        ready: conditions?.ready !== false,
        ...(node !== undefined && { node }),
        ...(cordoned && { cordoned }),
        ...(conditions?.terminating === true && { terminating }),
      }));
    });
  });
}
