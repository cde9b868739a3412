import type { V1Service, V1ServiceSpec } from '@kubernetes/client-node';
import { ANNOTATIONS, LABELS } from '../../schema/resources/annotations.ts';
import type { Json, KubeObject, ObjectMeta, Resource } from '../../schema/resources/object-type.ts';
import { ownPorts, type OwnPorts } from '../../schema/resources/pod-ports.ts';
import { HEADLESS_SERVICES, type ServiceSettings } from '../../schema/resources/service-schema.ts';
import { formerPorts, targetPortOf } from './former-ports.ts';
import { isOwnedBy, ownedMetadata } from '../owner.ts';
import { podPorts, sipPorts } from './pod-ports.ts';
import { withPortsInUse } from './ports-in-use.ts';
import type { World } from '../views/world.ts';

/** A Service of Kubernetes. */
export type Service = Resource<'Service', V1Service, 'spec'>;

/** What selects the SIP ports of a Service, and its metadata. */
type Exposure = Partial<
  Pick<ServiceSettings, 'annotations' | 'labels' | 'listeners' | 'nodePorts' | 'protocols'>
>;

/** All Services that the spec asks for. */
export function wantedServices(world: World): Service[] {
  const { cluster, spec } = world;
  const entry = (name: string, settings: ServiceSettings): Service =>
    sipService(world, name, settings, { type: settings.type, ...externalFields(settings) });
  return [
    meshService(world.observed.cluster.metadata, ownPorts(withPortsInUse(spec, world.observed))),
    ...(spec.service.enabled ? [entry(cluster, spec.service)] : []),
    ...(spec.services ?? []).map((each) => entry(`${cluster}-${each.name}`, each)),
    ...dnsServices(world),
  ];
}

/** The Services that the operator has created for the cluster. A user's Service may have the same label and owner. */
export function ownServices({ observed: { cluster } }: World): Service[] {
  return (cluster.objects ?? [])
    .filter((object: KubeObject): object is Service => object.kind === 'Service')
    .filter((service) => isOwnedBy(service, cluster.metadata.uid ?? ''))
    .filter(({ metadata }) => metadata.annotations?.[ANNOTATIONS.appliedHash.key] !== undefined);
}

/** The operator's own Services that the spec no longer asks for. */
export function unwantedServices(world: World): Service[] {
  const wanted = new Set(wantedServices(world).map(({ metadata }) => metadata.name));
  return ownServices(world).filter(({ metadata }) => !wanted.has(metadata.name));
}

/** The labels of all pods of a cluster. */
export function podsOf({ name }: ObjectMeta): Record<string, string> {
  return { [LABELS.cluster.key]: name };
}

/** Headless Service with all pods of a cluster. It includes unready ones, because pods must find each other before they are ready. */
export function meshService(cluster: ObjectMeta, own: OwnPorts): Service {
  const { mesh, control } = podPorts(own);
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedMetadata(cluster, `${cluster.name}-${HEADLESS_SERVICES.mesh}`),
    spec: {
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: podsOf(cluster),
      ports: [...mesh, ...control].map((port) => ({ ...port, targetPort: port.name })),
    },
  };
}

/**
 * The headless Services for `spec.dns`. One lists only ready pods, for new calls. The other, with `podNames`, lists all
 * pods, because endpoints look up the name of a pod for as long as it runs.
 */
function dnsServices(world: World): Service[] {
  const { cluster, spec } = world;
  if (spec.dns === undefined) return [];
  const { annotations = {}, listeners = [], podAnnotations = {}, podNames } = spec.dns;
  const headless = (suffix: string, exposure: Exposure, fields?: Json<V1ServiceSpec>): Service =>
    sipService(world, `${cluster}-${suffix}`, { ...exposure, listeners }, { clusterIP: 'None', ...fields });
  const ready = headless(HEADLESS_SERVICES.ready, { annotations });
  if (podNames !== true) return [ready];
  const all = { publishNotReadyAddresses: true };
  return [ready, headless(HEADLESS_SERVICES.pods, { annotations: podAnnotations }, all)];
}

function sipService(world: World, name: string, exposure: Exposure, fields: Json<V1ServiceSpec>): Service {
  const { annotations, labels, listeners = [], protocols } = exposure;
  const cluster = world.observed.cluster.metadata;
  const exposed = world.spec.listeners.filter(
    (each) => listeners.length === 0 || listeners.includes(each.name),
  );
  const nodePorts = new Map(Object.entries(exposure.nodePorts ?? {}));
  const ports = exposed.flatMap((listener) => {
    const nodePort = nodePorts.get(listener.name);
    return sipPorts([listener]).map((port) => ({
      ...port,
      targetPort: targetPortOf(world, name, port),
      ...(nodePort !== undefined && { nodePort }),
    }));
  });
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { ...ownedMetadata(cluster, name, labels), annotations: { ...annotations } },
    spec: {
      ...fields,
      selector: podsOf(cluster),
      ports: [...ports, ...formerPorts(world, name, ports)].filter(
        ({ protocol }) => protocols?.some((each) => each === protocol) !== false,
      ),
    },
  };
}

/** Fields of a Service that is reachable from outside the Kubernetes cluster. */
function externalFields(service: ServiceSettings): Json<V1ServiceSpec> {
  const { type, externalTrafficPolicy, loadBalancerClass, loadBalancerSourceRanges } = service;
  if (type === 'ClusterIP') return {};
  if (type === 'NodePort') return { externalTrafficPolicy };
  return {
    externalTrafficPolicy,
    ...(loadBalancerClass !== undefined && { loadBalancerClass }),
    ...(loadBalancerSourceRanges.length > 0 && { loadBalancerSourceRanges: [...loadBalancerSourceRanges] }),
  };
}
