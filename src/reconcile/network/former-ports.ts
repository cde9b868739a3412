import type { V1NetworkPolicy, V1NetworkPolicyPort, V1Service, V1ServicePort } from '@kubernetes/client-node';
import type { KubeObject, Resource } from '../../schema/resources/object-type.ts';
import { isOwnedBy } from '../owner.ts';
import { sipPorts, type PodPort } from './pod-ports.ts';
import type { World } from '../views/world.ts';

/**
 * Ports of the live Service that the spec does not have any more. They are kept while pods with an older template exist: phones and trunks
 * need time to learn the new port.
 */
export function formerPorts(
  world: World,
  service: string,
  desired: readonly V1ServicePort[],
): V1ServicePort[] {
  if (!hasOldPods(world)) return [];
  const hidden = sipPorts(world.spec.listeners)
    .map(({ name }) => name)
    .filter((name) => desired.every(({ targetPort }) => targetPort !== name));
  return livePorts(world, service).flatMap(({ protocol = 'TCP', port, targetPort }) => {
    const isTaken = desired.some((each) => each.port === port && each.protocol === protocol);
    // The operator refers to the ports of its pods by name. A port with a number is someone else's.
    if (isTaken || typeof targetPort !== 'string' || hidden.includes(targetPort)) return [];
    return [{ name: `${protocol.toLowerCase()}-${port}`, protocol, port, targetPort }];
  });
}

/**
 * The `targetPort` for a port of a Service, normally the name of the pods' port. Pods with an older template do not
 * know the name of a renamed listener, so the port number is used until they are gone.
 */
export function targetPortOf(
  world: World,
  service: string,
  { name, port, protocol }: PodPort,
): string | number {
  const live = livePorts(world, service);
  const isTaken = live.some((each) => each.port === port && each.protocol === protocol);
  const isRenamed = isTaken && live.every(({ targetPort }) => targetPort !== name);
  return isRenamed && world.spec.portStep === 0 && hasOldPods(world) ? port : name;
}

/** Ports that the live NetworkPolicy opens for listeners which only pods with an older template have. Calls still use them. */
export function formerPolicyPorts(world: World): V1NetworkPolicyPort[] {
  if (!hasOldPods(world)) return [];
  const [policy] = liveObjects(world, world.cluster).filter(isPolicy);
  const names = new Set<unknown>(sipPorts(world.spec.listeners).map(({ name }) => name));
  const [sip] = policy?.spec.ingress ?? [];
  return (sip?.ports ?? []).filter(({ port }) => typeof port === 'string' && !names.has(port));
}

function hasOldPods({ pods, outdated }: World): boolean {
  return pods.some((pod) => !pod.dead && outdated.has(pod));
}

function livePorts(world: World, service: string): readonly V1ServicePort[] {
  return liveObjects(world, service).find(isService)?.spec.ports ?? [];
}

/** The objects that the operator has made with this name. */
function liveObjects({ observed: { cluster: seen } }: World, name: string): KubeObject[] {
  const uid = seen.metadata.uid ?? '';
  return (seen.objects ?? []).filter((object) => object.metadata.name === name && isOwnedBy(object, uid));
}

function isService(object: KubeObject): object is Resource<'Service', V1Service, 'spec'> {
  return object.kind === 'Service';
}

function isPolicy(object: KubeObject): object is Resource<'NetworkPolicy', V1NetworkPolicy, 'spec'> {
  return object.kind === 'NetworkPolicy';
}
