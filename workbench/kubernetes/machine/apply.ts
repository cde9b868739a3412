import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '../../../src/schema/resources/object-type.ts';
import { KubeError, type KubeApi, type ResourceKind } from '../../../src/kube/api.ts';
import { apiVersionOf } from '../../../src/kube/kinds.ts';
import { ensureNamespace } from '../server/namespaces.ts';
import { SERVED_KINDS } from '../server/served-kinds.ts';

const FIELD_MANAGER = 'kubectl';

/**
 * Creates or changes an object as `kubectl apply` does, in the namespace `default` if it names none; what kubectl would print.
 * Rejects with KubeError.
 */
export async function applyObject(api: KubeApi, object: KubeObject): Promise<string> {
  const kind = kindOf(object);
  const { name, namespace = 'default' } = object.metadata;
  const ref = { name, namespace: kind.namespaced ? namespace : '' };
  await ensureNamespace(api, ref.namespace);
  const before = await find(api, kind, ref);
  const placed = kind.namespaced ? { ...object, metadata: { ...object.metadata, namespace } } : object;
  const after = await api.apply(kind, placed, { fieldManager: FIELD_MANAGER });
  const isSame = before !== undefined && isDeepStrictEqual(contentOf(before), contentOf(after));
  const group = kind.group === '' ? '' : `.${kind.group}`;
  const outcome = before === undefined ? 'created' : isSame ? 'unchanged' : 'configured';
  return `${kind.kind.toLowerCase()}${group}/${name} ${outcome}`;
}

function kindOf({ apiVersion, kind }: KubeObject): ResourceKind {
  const served = SERVED_KINDS.find(
    (each) => each.kind.kind === kind && apiVersionOf(each.kind) === apiVersion,
  );
  if (served !== undefined) return served.kind;
  throw new KubeError(404, 'NotFound', `no matches for kind "${kind}" in version "${apiVersion}"`);
}

/** Without what changes by itself. */
function contentOf(object: KubeObject): unknown {
  return { ...object, status: undefined, metadata: { ...object.metadata, resourceVersion: undefined } };
}

/** The object; undefined if there is none. */
async function find(
  api: KubeApi,
  kind: ResourceKind,
  ref: { name: string; namespace: string },
): Promise<KubeObject | undefined> {
  try {
    return await api.get(kind, ref);
  } catch (error) {
    if (error instanceof KubeError && error.reason === 'NotFound') return undefined;
    throw error;
  }
}
