// A node that masquerades its pods has a conntrack entry for each UDP peer that a pod has sent to first. The entry outlives the pod, and
// leads the peer's requests to it for as long as the peer keeps sending. When a pod starts, the CNI plugin portmap deletes the entries
// whose destination port is one of the pod's host ports. So a new pod also names the ports of its peers as host ports. It does so at a
// loopback address of its own, to which nobody sends, so that other programs on the node keep their traffic.
import type { V1ContainerPort } from '@kubernetes/client-node';
import { fnv1a } from '../../common/fnv.ts';
import type { SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import type { Observed } from '../views/observed.ts';
import { isAmong, mayNameService } from './inner-addresses.ts';

/** The most peer ports of one pod. Each port costs the node a few iptables rules. */
const MAX_PEER_PORTS = 32;

/**
 * The ports of its peers that a new pod names as host ports. They are part of no hash, so a change of the targets
 * replaces no pod.
 */
export function peerPorts(spec: SipClusterSpec, observed: Observed, pod: string): V1ContainerPort[] {
  const own = spec.listeners.filter(({ hostPort, transports }) => hostPort && transports.includes('UDP'));
  if (spec.hostNetwork || own.length === 0) return [];
  // Ports in use are skipped: the scheduler keeps a pod off each node on which another pod binds the port on all
  // addresses.
  const isTaken = (port: number): boolean =>
    observed.udpHostPorts?.includes(port) === true ||
    own.some((listener) => isPortOf(listener.port, spec.portStep, port));
  const hostIP = loopbackAddressOf(`${observed.cluster.metadata.namespace ?? ''}/${pod}`);
  return outsidePorts(spec, observed)
    .filter((port) => !isTaken(port))
    .slice(0, MAX_PEER_PORTS)
    .map((hostPort, index) => ({ containerPort: index + 1, hostIP, hostPort, protocol: 'UDP' }));
}

/**
 * The UDP ports of the targets' servers outside Kubernetes. Servers inside are left out, since they may need their port
 * as a host port themselves.
 */
function outsidePorts({ targets }: SipClusterSpec, { nodes }: Observed): number[] {
  const inner = nodes.flatMap(({ networks = [] }) => networks);
  const ports = targets
    .flatMap(({ addresses, mediaRelays }) => (mediaRelays ? [] : addresses))
    .filter(
      ({ address, transport }) => transport === 'UDP' && !mayNameService(address) && !isAmong(inner, address),
    )
    .map(({ port }) => port);
  return [...new Set(ports)];
}

/** Whether some pod of the cluster has a listener at this port. */
function isPortOf(listenerPort: number, portStep: number, port: number): boolean {
  return (
    port === listenerPort || (portStep > 0 && port > listenerPort && (port - listenerPort) % portStep === 0)
  );
}

/** An address in 127.128.0.0/9. Pods with different addresses can name the same port on one node. */
function loopbackAddressOf(name: string): string {
  const hash = fnv1a(name);
  return [127, 128 + (hash % 127), (hash >>> 8) & 255, (hash >>> 16) & 255].join('.');
}
