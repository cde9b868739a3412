import { randomBytes } from 'node:crypto';
import { without } from '../../common/without.ts';
import { keyFileText, parseKeyFile } from '../../schema/config/proxy-config-keys.ts';
import type { MeshKey } from '../../schema/config/proxy-config.ts';
import { failedWith, ignoring, type KubeErrorReason } from '../../kube/api.ts';
import { SECRETS } from '../../kube/kinds.ts';
import type { Secret } from '../../kube/objects.ts';
import { KEY_RINGS, KEY_SECRET, keyEntry } from '../../reconcile/config/key-secret.ts';
import type { KeyRingName, ObservedCluster } from '../../reconcile/views/observed.ts';
import { ownerReference } from '../../reconcile/owner.ts';
import type { StepOf } from '../../reconcile/step.ts';
import type { StepContext } from './step-context.ts';
import { proxyLabels } from '../../schema/resources/recommended-labels.ts';

const SECRET_BYTES = 32;

/**
 * The limit on attempts to write the shared Secret. It exceeds the number of steps that run in parallel, each of which
 * may win one conflict.
 */
const MAX_ATTEMPTS = 100;
/** The errors that mean that someone else has written, created or deleted the Secret since it was read. */
const OUTDATED: readonly KubeErrorReason[] = ['Conflict', 'AlreadyExists', 'NotFound'];

type Data = NonNullable<Secret['data']>;

/** The keys of a cluster; undefined if there are none, and empty if they are malformed. */
export function keysIn(
  secret: Pick<Secret, 'data'> | undefined,
  cluster: string,
  ring: KeyRingName,
): readonly MeshKey[] | undefined {
  const text = secret?.data?.[keyEntry(cluster, ring)];
  if (text === undefined) return undefined;
  const parsed = parseKeyFile(Buffer.from(text, 'base64').toString(), ring);
  return parsed.ok ? parsed.value : [];
}

/** Ids of the keys of a cluster, as input of the plan. */
export function keyIdsIn(secret: Secret | undefined, cluster: string): NonNullable<ObservedCluster['keys']> {
  const found = KEY_RINGS.map((ring) => [ring, keysIn(secret, cluster, ring)?.map(({ id }) => id)] as const);
  return Object.fromEntries(found.filter(([, ids]) => ids !== undefined));
}

/**
 * Changes the keys of a ring, and creates the missing ones. Does nothing if the current keys are not those of the plan any more. Keys that
 * someone has deleted are restored, because pods with different keys would lose each other. Rejects with KubeError.
 */
export async function writeKeys(
  context: StepContext,
  { ring, from, to }: StepOf<'writeKeys'>,
): Promise<void> {
  const { name } = context.cluster;
  const entry = keyEntry(name, ring);
  await changeData(context, (data) => {
    const present = keysIn({ data }, name, ring);
    const ids = from.length === 0 ? undefined : from;
    if (JSON.stringify(present?.map(({ id }) => id)) !== JSON.stringify(ids)) return undefined;
    if (to.length === 0) return without(data, entry);
    const made = to.map((id) => present?.find((key) => key.id === id) ?? newKey(id));
    const keys = present === undefined ? (context.lastKeys?.[ring] ?? made) : made;
    return { ...data, [entry]: keyData(keys) };
  });
}

/** A key with a random secret. */
function newKey(id: string): MeshKey {
  return { id, secret: randomBytes(SECRET_BYTES).toString('base64url') };
}

/** Keys in the format of the key files of pods, in base64. */
export function keyData(keys: readonly MeshKey[]): string {
  return Buffer.from(keyFileText(keys)).toString('base64');
}

/** Changes the entries of the Secret. Other clusters write it at the same time, so an outdated change is repeated. */
async function changeData(context: StepContext, change: (data: Data) => Data | undefined): Promise<void> {
  const { api, namespace } = context;
  for (let attempt = 1; ; attempt++)
    try {
      const secret = await api.get(SECRETS, { namespace, name: KEY_SECRET }).catch(ignoring('NotFound'));
      const data = change(secret?.data ?? {});
      if (data !== undefined) context.writes.record(SECRETS, await writeSecret(context, secret, data));
      return;
    } catch (error) {
      if (!failedWith(error, ...OUTDATED) || attempt === MAX_ATTEMPTS) throw error;
    }
}

/**
 * Creates or updates the Secret, and adds the cluster to its owners. So Kubernetes deletes it with the last cluster
 * that has written keys.
 */
function writeSecret(
  { api, namespace, cluster }: StepContext,
  secret: Secret | undefined,
  data: Data,
): Promise<Secret> {
  const ref = { namespace, name: KEY_SECRET };
  const { ownerReferences = [], resourceVersion } = secret?.metadata ?? {};
  const isOwner = cluster.uid === undefined || ownerReferences.some(({ uid }) => uid === cluster.uid);
  const owners = isOwner ? ownerReferences : [...ownerReferences, ownerReference(cluster)];
  if (secret === undefined)
    return api.create(SECRETS, {
      apiVersion: 'v1',
      kind: 'Secret',
      type: 'Opaque',
      data,
      metadata: { ...ref, labels: proxyLabels(), ownerReferences: owners },
    });
  return api.patch(SECRETS, ref, [
    { op: 'replace', path: '/metadata/resourceVersion', value: resourceVersion },
    { op: 'add', path: '/data', value: data },
    ...(isOwner ? [] : [{ op: 'add', path: '/metadata/ownerReferences', value: owners } as const]),
  ]);
}
