/** The usual ports of a pod that are not listeners, before `portStep` is applied. */
export const MESH_PORT = 7946;
export const CONTROL_PORT = 7947;
/** For health, metrics and debug pages. */
export const HTTP_PORT = 9090;

/** The ports of a pod that are not listeners. */
export type OwnPorts = Readonly<Record<keyof typeof PORT_NAMES, number>>;

export const USUAL_PORTS: OwnPorts = { mesh: MESH_PORT, control: CONTROL_PORT, http: HTTP_PORT };

/**
 * The defaults with `hostNetwork`. MetalLB and Docker Swarm have 7946 on each node, and Cockpit and Prometheus have 9090. These ports
 * lie below those for RTP, node ports and clients. They are as far apart as the usual ones, so the same `portStep` fits them.
 */
export const HOST_NETWORK_PORTS: OwnPorts = { mesh: 7613, control: 7614, http: 8757 };

/** The ports that a spec sets, and `defaults` for the others. */
export function ownPorts(
  { ports = {} }: { ports?: { [Name in keyof OwnPorts]?: number | undefined } | undefined },
  defaults: OwnPorts = USUAL_PORTS,
): OwnPorts {
  const { mesh = defaults.mesh, control = defaults.control, http = defaults.http } = ports;
  return { mesh, control, http };
}

/** Name of the pod's container. An admission webhook may add others. */
export const PROXY_CONTAINER = 'proxy';

/** Names of the pod's own ports in the spec of the pod. */
export const PORT_NAMES = { mesh: 'mesh', control: 'control', http: 'http' } as const;

/** Kubernetes allows no longer name for a port. */
export const MAX_PORT_NAME_LENGTH = 15;
