// Adopts the objects of a cluster that have lost their owner, by a restore from a backup or by `kubectl delete --cascade=orphan`.

import { ANNOTATIONS, LABELS } from '../schema/resources/annotations.ts';
import type { ObjectMeta, OwnerReference } from '../schema/resources/object-type.ts';
import { isManagedByOperator } from '../schema/resources/recommended-labels.ts';
import { areOwnKeys } from './config/key-rotation.ts';
import { controllerReference, hasController, isOwnedBy, ownerReference } from './owner.ts';
import type { Step, StepOf } from './step.ts';
import type { Observed } from './views/observed.ts';

interface Named {
  kind: string;
  metadata: ObjectMeta;
}

/** Puts the adoptions before the steps of a plan. No orphan is deleted, since only its adoption tells it from a user's copy. */
export function withAdoptions(steps: readonly Step[], observed: Observed): Step[] {
  const adoptions = adoptionSteps(observed);
  const isAdopted = (uid: string): boolean => adoptions.some((each) => each.uid === uid);
  return [...adoptions, ...steps.filter((step) => step.type !== 'deleteObject' || !isAdopted(step.uid))];
}

/** Makes the cluster the controller of its orphans, and an owner of the Secret with the keys that the operator has created for it. */
function adoptionSteps({ cluster, pods, shards }: Observed): StepOf<'adoptObject'>[] {
  const { keys = {}, keySecret, metadata, objects = [] } = cluster;
  const orphans = [
    ...objects,
    ...pods.map((pod) => ({ kind: 'Pod', metadata: pod.metadata })),
    ...shards.map((shard) => ({ kind: 'DialogShard', metadata: shard.metadata })),
  ].filter((object) => isOrphan(object, metadata));
  const steps = orphans.map((orphan) => adoption(orphan, controllerReference(metadata)));
  if (keySecret === undefined || isOwnedBy({ metadata: keySecret }, metadata.uid ?? '')) return steps;
  if (!Object.values(keys).some(areOwnKeys) || hasController(keySecret)) return steps;
  return [...steps, adoption({ kind: 'Secret', metadata: keySecret }, ownerReference(metadata))];
}

/** The observed state as it will be after the adoption. So the cluster is managed even while Kubernetes refuses an adoption. */
export function asAdopted(observed: Observed): Observed {
  const { cluster } = observed;
  const ownerReferences = [controllerReference(cluster.metadata)];
  const objects = (cluster.objects ?? []).map((object) =>
    isOrphan(object, cluster.metadata)
      ? { ...object, metadata: { ...object.metadata, ownerReferences } }
      : object,
  );
  return { ...observed, cluster: { ...cluster, objects } };
}

/**
 * Whether the operator has created an object for a cluster of this name, and nothing controls it. The cluster's label alone proves that
 * only for a pod: users also put it on Services of their own. The labels of the spec may have replaced `managed-by` on a Service.
 */
function isOrphan({ kind, metadata }: Named, cluster: ObjectMeta): boolean {
  const { annotations = {}, deletionTimestamp, labels = {} } = metadata;
  if (labels[LABELS.cluster.key] !== cluster.name || deletionTimestamp !== undefined) return false;
  if (hasController(metadata) || isOwnedBy({ metadata }, cluster.uid ?? '')) return false;
  return kind === 'Pod' || isManagedByOperator(labels) || ANNOTATIONS.appliedHash.key in annotations;
}

function adoption(
  { kind, metadata: { name, uid = '' } }: Named,
  owner: OwnerReference,
): StepOf<'adoptObject'> {
  return { type: 'adoptObject', kind, name, uid, owner, reason: `adopting ${kind} ${name}` };
}
