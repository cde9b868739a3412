import { orderForCall } from '../../common/rendezvous.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Ways } from '../cluster/ways.ts';
import type { Binding } from './binding.ts';

/**
 * The pod that takes over the flow of a phone over UDP if the one that has it dies; undefined if there is no other. Every pod finds the
 * same one, before and after that death. It is near that pod if any is.
 */
export function sparePodOf(
  binding: Binding,
  { mesh, ways }: { mesh: MeshView; ways: Ways },
): string | undefined {
  const { id, pod } = binding;
  const others = [mesh.pod, ...mesh.alivePods()].filter((each) => each !== pod);
  const inOrder = orderForCall(others, id, (key) => ({ key, weight: 1 }));
  return (
    inOrder.find((each) => ways.isNear(each, pod)) ??
    inOrder.find((each) => ways.isSameHost(binding.flow.address, pod, each))
  );
}
