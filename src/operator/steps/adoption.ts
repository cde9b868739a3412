import type { V1ManagedFieldsEntry } from '@kubernetes/client-node';
import { ignoring, type JsonPatchOperation, type KubeApi } from '../../kube/api.ts';
import { CONFIG_MAPS, SIP_CLUSTERS } from '../../kube/kinds.ts';
import { annotationPatch } from '../../kube/patches.ts';
import { configMapName } from '../../reconcile/config/config-map.ts';
import { hasController } from '../../reconcile/owner.ts';
import type { Plan, StepOf } from '../../reconcile/step.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { Json, KubeObject, ObjectMeta } from '../../schema/resources/object-type.ts';
import { voteRecordName } from '../vote/vote-objects.ts';
import { kindNamed } from './objects.ts';
import { FIELD_MANAGER, type StepContext } from './step-context.ts';

interface FieldSet {
  [field: string]: FieldSet | undefined;
}

type Managed = KubeObject & {
  metadata: { managedFields?: (Omit<Json<V1ManagedFieldsEntry>, 'fieldsV1'> & { fieldsV1?: FieldSet })[] };
};

/** Adds an owner to an object without a controller. If the object changes first, nothing happens: that change leads to a new plan. */
export async function adoptObject(
  { api, namespace, writes }: StepContext,
  { kind: kindName, name, owner, uid }: StepOf<'adoptObject'>,
): Promise<void> {
  const kind = kindNamed(kindName);
  const live = await api.get(kind, { namespace, name }).catch(ignoring('NotFound'));
  if (live?.metadata.uid !== uid) return;
  writes.record(kind, live);
  const { ownerReferences = [], resourceVersion } = live.metadata;
  if (hasController(live.metadata) || ownerReferences.some((each) => each.uid === owner.uid)) return;
  const operations: JsonPatchOperation[] = [
    { op: 'replace', path: '/metadata/resourceVersion', value: resourceVersion },
    { op: 'add', path: '/metadata/ownerReferences', value: [...ownerReferences, owner] },
    ...(kindName === 'Service' || kindName === 'ConfigMap' ? fieldTakeover(live) : []),
  ];
  // The operator is a new voter in the new cluster. Its former roster could outrank the first one of restored pods.
  if (kindName === 'ConfigMap' && name === voteRecordName(owner.name))
    operations.push({ op: 'add', path: '/data', value: {} });
  const adopted = await api
    .patch(kind, { namespace, name }, operations)
    .catch(ignoring('NotFound', 'Conflict'));
  if (adopted) writes.record(kind, adopted);
}

/**
 * Takes the fields of a restored object from the tool that restored it, because server-side apply never removes a field that another
 * manager shares. The operator gets the ports and the data now, and its other fields with the apply that the removed hash causes. Fields
 * that it does not apply, such as a reserved address, keep their values. Without the hash, a Service that the spec does not have, such as a
 * user's copy, is not deleted before its cluster.
 */
function fieldTakeover(live: Managed): JsonPatchOperation[] {
  const { managedFields = [] } = live.metadata;
  const isOwn = managedFields.some((each) => each.manager === FIELD_MANAGER && each.operation === 'Apply');
  if (isOwn || managedFields.length === 0) return [];
  const sets = managedFields.map(({ fieldsV1 }) => fieldsV1 ?? {});
  const ports = sets.map((set) => set['f:spec']?.['f:ports']).find(Boolean);
  const entry = {
    manager: FIELD_MANAGER,
    operation: 'Apply',
    apiVersion: live.apiVersion,
    fieldsType: 'FieldsV1',
    fieldsV1: {
      'f:data': sets.map((set) => set['f:data']).find(Boolean),
      'f:spec': ports && { 'f:ports': ports },
    },
  };
  return [
    { op: 'add', path: '/metadata/managedFields', value: [entry] },
    ...annotationPatch(live, ANNOTATIONS.appliedHash.key, undefined),
  ];
}

/**
 * Whether a plan adopts objects for a cluster that is gone or is being deleted, so that Kubernetes would delete them. This asks the API
 * server, because the cache of SipClusters may lag behind those of the objects that a deletion orphans.
 */
export async function adoptsForDeleted(
  { steps }: Plan,
  api: KubeApi,
  { namespace = '', name, uid }: ObjectMeta,
): Promise<boolean> {
  if (!steps.some(({ type }) => type === 'adoptObject')) return false;
  const live = await api.get(SIP_CLUSTERS, { namespace, name }).catch(ignoring('NotFound'));
  return live === undefined || live.metadata.uid !== uid || live.metadata.deletionTimestamp !== undefined;
}

/** Whether a deleted cluster has left its objects for a successor. Kubernetes orphans them before it removes the cluster. */
export async function hasLeftOrphans(api: KubeApi, namespace: string, cluster: string): Promise<boolean> {
  const ref = { namespace, name: configMapName(cluster) };
  const config = await api.get(CONFIG_MAPS, ref).catch(ignoring('NotFound'));
  return config !== undefined && !hasController(config.metadata);
}
