import { isPlainObject } from '../../common/plain-object.ts';
import type { JsonSchema } from './json-schema.ts';

// The names by which a pod says what it understands: `routes[].match.source[]` for a field, `targets[].balance=CallId` for a word.

/** The names of all values that a schema allows. */
export function fieldsOf(json: JsonSchema, path = ''): string[] {
  const { additionalProperties, enum: words, items, oneOf, properties } = json;
  if (oneOf !== undefined) return [...new Set(oneOf.flatMap((form) => fieldsOf(form, path)))];
  if (words !== undefined) return words.map((word) => `${path}=${word}`);
  if (items !== undefined) return fieldsOf(items, `${path}[]`);
  if (typeof additionalProperties === 'object') return fieldsOf(additionalProperties, inside(path, '*'));
  if (properties === undefined) return [path];
  return [path, ...Object.entries(properties).flatMap(([key, field]) => fieldsOf(field, inside(path, key)))];
}

/** The names of the values in a document of this schema. */
export function usedFields(json: JsonSchema, written: unknown, path = ''): string[] {
  const names = new Set<string>();
  collect(json, written, path, names);
  return [...names];
}

function collect(json: JsonSchema, written: unknown, path: string, names: Set<string>): void {
  const forms = json.oneOf ?? [json];
  if (Array.isArray(written)) {
    const { items = {} } = forms.find((form) => form.items !== undefined) ?? {};
    const entries = `${path}[]`;
    for (const entry of written) collect(items, entry, entries, names);
  } else if (isPlainObject(written)) {
    collectFields(forms.find(({ type }) => type === 'object') ?? {}, written, path, names);
  } else {
    const isWord = forms.some((form) => form.enum?.some((word) => word === written));
    names.add(isWord ? `${path}=${String(written)}` : path);
  }
}

function collectFields(json: JsonSchema, written: object, path: string, names: Set<string>): void {
  const { additionalProperties, properties = {} } = json;
  const isMap = typeof additionalProperties === 'object';
  if (!isMap) names.add(path);
  for (const [key, value] of Object.entries(written))
    if (isMap) collect(additionalProperties, value, inside(path, '*'), names);
    else collect(properties[key] ?? {}, value, inside(path, key), names);
}

function inside(path: string, key: string): string {
  return path === '' ? key : `${path}.${key}`;
}
