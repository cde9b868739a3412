import type { V1ContainerPort } from '@kubernetes/client-node';
import {
  MAX_PORT_NAME_LENGTH,
  ownPorts,
  PORT_NAMES,
  type OwnPorts,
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

/** The ports of the mesh, of the control API, and for health, metrics and debug pages. */
export function podPorts({ mesh, control, http }: OwnPorts): Record<keyof OwnPorts, PodPort[]> {
  return {
    mesh: [
      { name: PORT_NAMES.mesh, port: mesh, protocol: 'TCP' },
      { name: PROBES, port: mesh, protocol: 'UDP' },
    ],
    control: [{ name: PORT_NAMES.control, port: control, protocol: 'TCP' }],
    http: [{ name: PORT_NAMES.http, port: http, protocol: 'TCP' }],
  };
}

/** Ports of the container; `offset` is added to each of them. */
export function containerPorts(spec: SipClusterSpec, offset: number): V1ContainerPort[] {
  const { listeners, sites } = spec;
  const { mesh, control, http } = podPorts(ownPorts(spec));
  const ofNode = new Set(listeners.filter(({ hostPort }) => hostPort).map(({ port }) => port));
  const opened = ({ name, port, protocol }: PodPort, isOnNode: boolean): V1ContainerPort => ({
    name,
    containerPort: port + offset,
    protocol,
    ...(isOnNode && { hostPort: port + offset }),
  });
  return [
    ...sipPorts(listeners).map((each) => opened(each, ofNode.has(each.port))),
    ...mesh.map((each) => opened(each, sites?.meshAddress?.from === 'HostIP')),
    ...[...control, ...http].map((each) => opened(each, false)),
  ];
}

/** `<listener>-udp`, or a hash if that is not a valid name. */
function sipPortName(listener: string, protocol: Protocol): string {
  const end = protocol.toLowerCase();
  const name = `${listener}-${end}`;
  return name.length <= MAX_PORT_NAME_LENGTH && PORT_NAME.test(name)
    ? name
    : `sip-${digest(listener).slice(0, 7)}-${end}`;
}
