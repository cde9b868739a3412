import { orderForCall } from '../../common/rendezvous.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Binding } from './binding.ts';

/**
 * The pod that takes over the flow of a phone over UDP if the one that has it dies; undefined if there is no other. Every pod finds the
 * same one, before and after that death.
 */
export function sparePodOf({ id, pod }: Binding, mesh: MeshView): string | undefined {
  const others = [mesh.pod, ...mesh.alivePods()].filter((each) => each !== pod);
  return orderForCall(others, id, (key) => ({ key, weight: 1 }))[0];
}
