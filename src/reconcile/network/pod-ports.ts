import type { V1ContainerPort } from '@kubernetes/client-node';
import {
  CONTROL_PORT,
  HTTP_PORT,
  MAX_PORT_NAME_LENGTH,
  MESH_PORT,
  PORT_NAMES,
} from '../../schema/resources/pod-ports.ts';
import type { ClusterListener, SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { socketProtocol } from '../../common/transport.ts';
import { digest } from '../digest.ts';

/** Name of the UDP port of the mesh. */
const PROBES = 'mesh-probes';
/** Port names that Kubernetes accepts (RFC 6335 §5.1, lower case). */
const PORT_NAME = /^[a-z](?:-?[a-z0-9])*$/;

type Protocol = ReturnType<typeof socketProtocol>;

/** A port of a container, a Service or a NetworkPolicy. */
export interface PodPort {
  name: string;
  port: number;
  protocol: Protocol;
}

/** Ports of listeners. */
export function sipPorts(listeners: readonly ClusterListener[]): PodPort[] {
  return listeners.flatMap(({ name, port, transports }) =>
    [...new Set(transports.map(socketProtocol))].map((protocol) => ({
      name: sipPortName(name, protocol),
      port,
      protocol,
    })),
  );
}

/** Ports of the mesh. */
export const MESH_PORTS: readonly PodPort[] = [
  { name: PORT_NAMES.mesh, port: MESH_PORT, protocol: 'TCP' },
  { name: PROBES, port: MESH_PORT, protocol: 'UDP' },
];

/** Port of the control API, and port for health, metrics and debug pages. */
export const CONTROL: PodPort = { name: PORT_NAMES.control, port: CONTROL_PORT, protocol: 'TCP' };
export const HTTP: PodPort = { name: PORT_NAMES.http, port: HTTP_PORT, protocol: 'TCP' };

/** Ports of the container; `offset` is added to each of them. */
export function containerPorts({ listeners, sites }: SipClusterSpec, offset: number): V1ContainerPort[] {
  const ofNode = new Set(listeners.filter(({ hostPort }) => hostPort).map(({ port }) => port));
  const isMeshOnNode = sites?.meshAddress?.from === 'HostIP';
  const opened = ({ name, port, protocol }: PodPort, isOnNode: boolean): V1ContainerPort => ({
    name,
    containerPort: port + offset,
    protocol,
    ...(isOnNode && { hostPort: port + offset }),
  });
  return [
    ...sipPorts(listeners).map((each) => opened(each, ofNode.has(each.port))),
    ...[...MESH_PORTS, CONTROL, HTTP].map((each) => opened(each, isMeshOnNode && each.port === MESH_PORT)),
  ];
}

/**
 * How policies refer to a port: by number, or by name if the numbers can differ between the pods. With a `portStep` all
 * ports differ, and the ports of listeners also differ while a rollout changes them.
 */
export function portOfPods(
  { portStep }: Pick<SipClusterSpec, 'portStep'>,
  { name, port }: PodPort,
): number | string {
  const isFixed = [...MESH_PORTS, CONTROL, HTTP].some((each) => each.name === name);
  return portStep === 0 && isFixed ? port : name;
}

/** `<listener>-udp`, or a hash if that is not a valid name. */
function sipPortName(listener: string, protocol: Protocol): string {
  const end = protocol.toLowerCase();
  const name = `${listener}-${end}`;
  return name.length <= MAX_PORT_NAME_LENGTH && PORT_NAME.test(name)
    ? name
    : `sip-${digest(listener).slice(0, 7)}-${end}`;
}
