import type { ClusterListener } from '../../schema/resources/sip-cluster.ts';

/**
 * Whether pods get the address of a listener from the operator, and wait for it. Otherwise the address is in their
 * config.
 */
export function isAssigned({ from, hostname }: ClusterListener['advertise']): boolean {
  return from === 'NodeExternalIP' || from === 'Annotation' || hostname !== undefined;
}
