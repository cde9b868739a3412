/** Ports of a managed pod that are not listeners, before `portStep` is applied. */
export const MESH_PORT = 7946;
export const CONTROL_PORT = 7947;
/** For health, metrics and debug pages. */
export const HTTP_PORT = 9090;

/** Names of these ports in the spec of the pod. */
export const PORT_NAMES = { mesh: 'mesh', control: 'control', http: 'http' } as const;

/** Kubernetes allows no longer name for a port. */
export const MAX_PORT_NAME_LENGTH = 15;
