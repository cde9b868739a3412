import { pointerToken, unchanged } from '../../kube/patches.ts';
import type { KubeObject } from '../../schema/resources/object-type.ts';
import { API_VERSION } from '../../schema/resources/sip-cluster.ts';
import type { JsonPatchOperation, ResourceKind } from '../../kube/api.ts';
import { isEqual } from '../../reconcile/equal.ts';
import { STATUS_MANAGER, type StepContext } from './step-context.ts';

type StatusObject = KubeObject & { status?: Record<string, unknown> };

/** Fields that are written separately by compare-and-swap. */
const SEPARATE_FIELDS: readonly string[] = ['roster', 'vote'];

/**
 * Writes a status, except for `SEPARATE_FIELDS`. If `uid` is given and the object has another, the status is removed
 * again: otherwise the spec of a new cluster with the same name would be compared with that of the old one.
 */
export async function applyStatus(
  { api, namespace, writes }: StepContext,
  kind: ResourceKind,
  { name, uid, status }: { name: string; uid?: string | undefined; status: object },
): Promise<void> {
  const object: StatusObject = {
    apiVersion: API_VERSION,
    kind: kind.kind,
    metadata: { name, namespace },
    status: { ...status },
  };
  const applied = await api.apply<StatusObject>(kind, object, {
    fieldManager: STATUS_MANAGER,
    subresource: 'status',
  });
  // Server-side apply ignores the uid when it writes a status.
  const isMeant = uid === undefined || applied.metadata.uid === uid;
  const removal = [unchanged(applied), { op: 'remove', path: '/status' }] as const;
  const operations = isMeant ? strayOperations(applied, status) : removal;
  writes.record(
    kind,
    operations.length === 0
      ? applied
      : await api.patch(kind, { name, namespace }, operations, { subresource: 'status' }),
  );
}

/**
 * The patch that corrects an applied status by removing or replacing fields that others wrote, for example with
 * `kubectl edit`. Server-side apply keeps such fields, so the operator would apply the status again and again.
 */
function strayOperations(applied: StatusObject, meant: object): JsonPatchOperation[] {
  const { status = {} } = applied;
  const desired = new Map<string, unknown>(Object.entries(meant));
  const strays = Object.keys(status).filter(
    (key) => !SEPARATE_FIELDS.includes(key) && !isEqual(status[key], desired.get(key)),
  );
  if (strays.length === 0) return [];
  return [
    unchanged(applied),
    ...strays.map((key): JsonPatchOperation => {
      const path = `/status/${pointerToken(key)}`;
      const value = desired.get(key);
      return value === undefined ? { op: 'remove', path } : { op: 'replace', path, value };
    }),
  ];
}
