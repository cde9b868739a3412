import type { KubeObject } from '../schema/resources/object-type.ts';
import type { JsonPatchOperation } from './api.ts';

/** Escapes a key for a JSON pointer (RFC 6901 §3). */
export function pointerToken(key: string): string {
  return key.replaceAll('~', '~0').replaceAll('/', '~1');
}

/** Makes a patch fail if the object has changed since it was read. */
export function unchanged({ metadata }: KubeObject): JsonPatchOperation {
  return { op: 'test', path: '/metadata/resourceVersion', value: metadata.resourceVersion };
}

/** The patch that sets an annotation of an object, or removes it if `value` is undefined. */
export function annotationPatch(
  { metadata }: KubeObject,
  key: string,
  value: string | undefined,
): JsonPatchOperation[] {
  const path = `/metadata/annotations/${pointerToken(key)}`;
  if (value === undefined) return metadata.annotations?.[key] === undefined ? [] : [{ op: 'remove', path }];
  if (metadata.annotations !== undefined) return [{ op: 'add', path, value }];
  return [{ op: 'add', path: '/metadata/annotations', value: { [key]: value } }];
}
