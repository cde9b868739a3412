import { fieldIn, isPlainObject } from '../../common/plain-object.ts';
import type { JsonSchema } from '../base/json-schema.ts';
import type { KubeObject } from './object-type.ts';
import { sipClusterSchema } from './sip-cluster-schema.ts';

/**
 * An object of the API with `{}` in the sections of a SipCluster that a server-side apply has emptied. If a manifest
 * changes a section to `{}`, the API server stores null, which would be refused as a setting without a value.
 */
export function withEmptiedSections<T extends KubeObject>(object: T): T {
  const managers = fieldIn(object.metadata, 'managedFields');
  const isApplied =
    Array.isArray(managers) && managers.some((each) => fieldIn(each, 'operation') === 'Apply');
  if (object.kind !== 'SipCluster' || !isApplied) return object;
  return { ...object, spec: restored(fieldIn(object, 'spec'), sipClusterSchema.json) };
}

function restored(value: unknown, json: JsonSchema): unknown {
  const { items, properties } = json;
  if (value === null) return json.type === 'object' && json.required === undefined ? {} : null;
  // A list without keys, such as the routes, is replaced as a whole, so any null in it comes from its author.
  if (Array.isArray(value) && items && json['x-kubernetes-list-type'] === 'map')
    return value.map((entry) => restored(entry, items));
  if (!isPlainObject(value) || !properties) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, each]) => [key, restored(each, properties[key] ?? {})]),
  );
}
