/** The kinds of the objects of a SipCluster as kubectl names them, in the order in which Velero restores them. */
export const BACKED_UP_KINDS = [
  'secrets',
  'configmaps',
  'pods',
  'services',
  'dialogshards',
  'networkpolicies',
  'poddisruptionbudgets',
  'sipclusters',
].join();

/** An object as a backup restores it: without identity, owners, field managers and status, and a pod without its node. */
export function asRestored(object) {
  const { annotations, labels, name, namespace } = object.metadata;
  const restored = structuredClone({ ...object, metadata: { annotations, labels, name, namespace } });
  delete restored.status;
  if (object.kind === 'Pod') delete restored.spec.nodeName;
  return restored;
}

/** Whether the operator has created an object. */
export function isOfOperator({ metadata }): boolean {
  return metadata.labels?.['app.kubernetes.io/managed-by'] === 'rehome-operator';
}

/** What peers and pods depend on: the addresses of the Services, and the keys. */
export function addressesAndKeys(objects) {
  return objects
    .filter((object) => isOfOperator(object) && ['Secret', 'Service'].includes(object.kind))
    .map(({ data, metadata, spec }) => [metadata.name, data ?? [spec.clusterIP, spec.ports]]);
}

/** Whether the SipCluster among these objects owns all that the operator has created. */
export function areAdopted(objects): boolean {
  const { uid } = objects.find(({ kind }) => kind === 'SipCluster').metadata;
  return objects
    .filter(isOfOperator)
    .every(({ metadata }) => metadata.ownerReferences?.some((owner) => owner.uid === uid) === true);
}
