import type { KubeObject } from '../schema/resources/object-type.ts';
import type { JsonPatchOperation } from '../kube/api.ts';

/** The patch that sets an annotation of an object, or removes it without a value. */
export function annotationPatch(
  { metadata }: KubeObject,
  key: string,
  value: string | undefined,
): JsonPatchOperation[] {
  const path = `/metadata/annotations/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
  if (value === undefined) return metadata.annotations?.[key] === undefined ? [] : [{ op: 'remove', path }];
  if (metadata.annotations !== undefined) return [{ op: 'add', path, value }];
  return [{ op: 'add', path: '/metadata/annotations', value: { [key]: value } }];
}
