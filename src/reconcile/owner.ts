import { LABELS } from '../schema/resources/annotations.ts';
import type { KubeObject, ObjectMeta, OwnerReference } from '../schema/resources/object-type.ts';
import { proxyLabels } from '../schema/resources/recommended-labels.ts';
import { API_VERSION } from '../schema/resources/sip-cluster.ts';

/** The cluster as one of several owners of an object, which Kubernetes deletes with the last of them. */
export function ownerReference({ name, uid = '' }: ObjectMeta): OwnerReference {
  return { apiVersion: API_VERSION, kind: 'SipCluster', name, uid };
}

/** The cluster as the controller of an object. */
export function controllerReference(cluster: ObjectMeta): OwnerReference {
  return { ...ownerReference(cluster), controller: true, blockOwnerDeletion: true };
}

/** Whether one of the owners of an object is its controller. */
export function hasController({ ownerReferences = [] }: ObjectMeta): boolean {
  return ownerReferences.some(({ controller }) => controller === true);
}

/**
 * Metadata of an object that Kubernetes deletes with the cluster. The user's `labels` take precedence over the recommended ones, on
 * which the user's own selectors may depend.
 */
export function ownedMetadata(
  cluster: ObjectMeta,
  name: string,
  labels: Readonly<Record<string, string>> = {},
): ObjectMeta {
  return {
    name,
    ...(cluster.namespace === undefined ? {} : { namespace: cluster.namespace }),
    labels: { ...proxyLabels(cluster.name), ...labels, [LABELS.cluster.key]: cluster.name },
    ownerReferences: [controllerReference(cluster)],
  };
}

/** Whether an object belongs to the SipCluster with this uid. */
export function isOwnedBy({ metadata }: Pick<KubeObject, 'metadata'>, uid: string): boolean {
  return metadata.ownerReferences?.some((owner) => owner.uid === uid) === true;
}
