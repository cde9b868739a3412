import type {
  EventsV1Event,
  V1ConfigMap,
  V1Container,
  V1ContainerStatus,
  V1EndpointSlice,
  V1Lease,
  V1NetworkPolicy,
  V1Node,
  V1Pod,
  V1PodCondition,
  V1PodDisruptionBudget,
  V1Probe,
  V1Secret,
  V1Service,
  V1Volume,
} from '@kubernetes/client-node';
import type { Json, Resource } from '../schema/resources/object-type.ts';
import { PROXY_CONTAINER } from '../schema/resources/pod-ports.ts';

export type ContainerStatus = Json<V1ContainerStatus>;
export type Volume = Json<V1Volume>;
export type Container = Json<V1Container>;
export type ContainerProbe = Json<V1Probe>;
export type PodCondition = Json<V1PodCondition>;
export type Pod = Resource<'Pod', V1Pod, 'spec'>;
export type Node = Resource<'Node', V1Node, 'spec'>;
export type ConfigMap = Resource<'ConfigMap', V1ConfigMap>;
/** The values in `data` are in base64. */
export type Secret = Resource<'Secret', V1Secret>;
export type KubeLease = Resource<'Lease', V1Lease, 'spec'>;
/** An Event of events.k8s.io/v1. Its fields `deprecated…` are set if it was written through the core/v1 API. */
export type KubeEvent = Resource<'Event', EventsV1Event, 'regarding' | 'type' | 'reason' | 'note'>;
export type PodDisruptionBudget = Resource<'PodDisruptionBudget', V1PodDisruptionBudget, 'spec'>;
export type Service = Resource<'Service', V1Service, 'spec'>;
/** The label `kubernetes.io/service-name` names the Service. */
export type EndpointSlice = Resource<'EndpointSlice', V1EndpointSlice>;
export type NetworkPolicy = Resource<'NetworkPolicy', V1NetworkPolicy, 'spec'>;

/** Formats milliseconds since 1970 as metav1.MicroTime, which has six fractional digits. */
export function microTime(ms: number): string {
  return new Date(ms).toISOString().replace('Z', '000Z');
}

/** Returns the proxy's port with this name, or `fallback` if it has none. */
export function containerPort({ spec }: Pick<Pod, 'spec'>, name: string, fallback: number): number {
  const { ports = [] } = spec.containers.find((each) => each.name === PROXY_CONTAINER) ?? {};
  return ports.find((port) => port.name === name)?.containerPort ?? fallback;
}
