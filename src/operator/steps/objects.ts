import { pointerToken } from '../../kube/patches.ts';
import type { KubeObject } from '../../schema/resources/object-type.ts';
import { failedWith, ignoring, type ResourceKind } from '../../kube/api.ts';
import {
  CONFIG_MAPS,
  DIALOG_SHARDS,
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  PODS,
  SECRETS,
  SERVICES,
  SIP_CLUSTERS,
} from '../../kube/kinds.ts';
import type { Pod } from '../../kube/objects.ts';
import type { StepOf } from '../../reconcile/step.ts';
import { yieldingToNamespace } from './namespace-requests.ts';
import { FIELD_MANAGER, type StepContext } from './step-context.ts';

/** Creates an object, unless one with this name exists. */
export async function createObject({ api, writes }: StepContext, object: KubeObject): Promise<void> {
  const kind = kindNamed(object.kind);
  const created = await api.create(kind, object).catch(ignoring('AlreadyExists'));
  if (created) writes.record(kind, created);
}

/**
 * Creates a pod, unless it exists. Rejects with `AlreadyExists` if a pod with this name does not belong to the cluster.
 */
export async function createPod(
  { api, cluster, writes }: StepContext,
  { object, defaulted = [] }: StepOf<'createPod'>,
): Promise<void> {
  try {
    const pod = await yieldingToNamespace(api, object as Pod, defaulted);
    // Validation is strict, or the API server would silently drop a misspelt field of `podTemplate`.
    writes.record(PODS, await api.create(PODS, pod, { isStrict: true }));
  } catch (error) {
    if (!failedWith(error, 'AlreadyExists')) throw error;
    const { namespace = '', name } = object.metadata;
    const found = await api.get(PODS, { namespace, name });
    const { ownerReferences = [] } = found.metadata;
    if (!ownerReferences.some(({ uid }) => uid === cluster.uid)) throw error;
    // The next plan must wait until the cache contains the pod.
    writes.record(PODS, found);
  }
}

export async function applyObject({ api, writes }: StepContext, object: KubeObject): Promise<void> {
  const kind = kindNamed(object.kind);
  writes.record(kind, await api.apply(kind, object, { fieldManager: FIELD_MANAGER }));
}

/** Deletes a pod with its own grace period, unless it is already being deleted. */
export async function deletePod(
  context: StepContext,
  { isForced, name, uid }: StepOf<'deletePod'>,
): Promise<void> {
  const { api, namespace } = context;
  const read = (): Promise<Pod | undefined> => api.get(PODS, { namespace, name }).catch(ignoring('NotFound'));
  // The cache may be outdated, so the pod is checked first.
  const pod = await read();
  if (pod?.metadata.uid !== uid) return;
  if (isForced) {
    await api
      .delete(PODS, { namespace, name }, { uid, gracePeriodSeconds: 0 })
      .catch(ignoring('NotFound', 'Conflict'));
    return;
  }
  if (pod.metadata.deletionTimestamp !== undefined) return;
  await deleteObject(context, PODS, { name, uid });
  const terminating = await read();
  if (terminating) context.writes.record(PODS, terminating);
}

/** Deletes the object with this name and uid, if it exists. */
export async function deleteObject(
  { api, namespace }: StepContext,
  kind: ResourceKind,
  { name, uid }: { name: string; uid: string },
): Promise<void> {
  await api.delete(kind, { namespace, name }, { uid }).catch(ignoring('NotFound', 'Conflict'));
}

/** Removes an annotation, if it exists. */
export async function removeAnnotation(
  { api, namespace, writes }: StepContext,
  { kind: kindName, name, key }: StepOf<'removeAnnotation'>,
): Promise<void> {
  const kind = kindNamed(kindName);
  const ref = { namespace, name };
  const object = await api.get(kind, ref).catch(ignoring('NotFound'));
  const value = object?.metadata.annotations?.[key];
  if (value === undefined) return;
  const path = `/metadata/annotations/${pointerToken(key)}`;
  const removal = [
    { op: 'test', path, value },
    { op: 'remove', path },
  ] as const;
  const written = await api.patch(kind, ref, removal).catch(ignoring('NotFound'));
  if (written) writes.record(kind, written);
}

const KINDS: readonly ResourceKind[] = [
  SIP_CLUSTERS,
  DIALOG_SHARDS,
  PODS,
  CONFIG_MAPS,
  SECRETS,
  SERVICES,
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
];

/** The resource of a kind. Throws RangeError for kinds that the operator does not write. */
export function kindNamed(name: KubeObject['kind']): ResourceKind {
  const found = KINDS.find(({ kind }) => kind === name);
  if (found === undefined) throw new RangeError(`the operator does not write objects of kind ${name}`);
  return found;
}
