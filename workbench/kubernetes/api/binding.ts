import type { V1Binding } from '@kubernetes/client-node';
import type { KubeObject, Resource } from '../../../src/schema/resources/object-type.ts';
import { isPlainObject } from '../../../src/common/plain-object.ts';
import { KubeError, type ResourceKind } from '../../../src/kube/api.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import { memberOf, type JsonObject } from './json.ts';

/** core/v1: binds the pod that `metadata` names to a node. */
export type Binding = Resource<'Binding', V1Binding, 'target'>;

/** A Binding can only be created, and is not stored. */
export const BINDINGS: ResourceKind<Binding> = {
  group: '',
  version: 'v1',
  kind: 'Binding',
  plural: 'bindings',
  namespaced: true,
};

export function isBinding(object: KubeObject): object is Binding {
  return object.kind === 'Binding';
}

/** The Binding of a pod to a node. */
export function bindingOf({ metadata }: Pod, node: string): Binding {
  const { namespace = '', name, uid = '' } = metadata;
  return {
    apiVersion: 'v1',
    kind: 'Binding',
    metadata: { namespace, name, uid },
    target: { kind: 'Node', name: node },
  };
}

/** The pod with its node. Throws `Conflict` if it is bound, being deleted, or has another uid. */
export function boundPod(pod: JsonObject, { metadata, target }: Binding): JsonObject {
  const uid = memberOf(pod['metadata'], 'uid');
  const node = memberOf(pod['spec'], 'nodeName');
  if (metadata.uid !== undefined && metadata.uid !== uid)
    throw conflict(metadata.name, `has the uid ${String(uid)}, not ${metadata.uid}`);
  if (memberOf(pod['metadata'], 'deletionTimestamp') !== undefined)
    throw conflict(metadata.name, 'is being deleted, cannot be assigned to a host');
  if (node !== undefined)
    throw conflict(metadata.name, `is already assigned to node ${JSON.stringify(node)}`);
  const { spec } = pod;
  return { ...pod, spec: { ...(isPlainObject(spec) ? spec : {}), nodeName: target.name } };
}

function conflict(name: string, why: string): KubeError {
  return new KubeError(409, 'Conflict', `pod "${name}" ${why}`);
}
