import { without } from '../../common/without.ts';
import { inAnyCase, wordsOf } from '../base/any-case.ts';
import { DURATION, formatDuration } from '../base/duration.ts';
import type { JsonSchema } from '../base/json-schema.ts';
import { MAX_TABLE_ENTRIES } from '../base/schema.ts';

type Changed = 'oneOf' | 'items' | 'properties' | 'additionalProperties';

/** The subset of JSON Schema that a CustomResourceDefinition may contain ("structural schema"). */
export interface StructuralSchema extends Omit<JsonSchema, Changed> {
  items?: StructuralSchema;
  properties?: Record<string, StructuralSchema>;
  additionalProperties?: StructuralSchema;
  'x-kubernetes-preserve-unknown-fields'?: true;
}

/**
 * Converts a schema for a CustomResourceDefinition: every value has a type, and Kubernetes prunes unknown fields itself. Rules replace the
 * patterns, because the API server would show a pattern instead of explaining it. An IntOrString keeps its pattern: no rule may read its text.
 */
export function structural(json: JsonSchema): StructuralSchema {
  const { type, oneOf, items, properties, additionalProperties, ...plain } = json;
  if (oneOf !== undefined) return { ...plain, ...either(oneOf) };
  const hasRule = plain['x-kubernetes-validations'] !== undefined;
  if (hasRule && plain['x-kubernetes-int-or-string'] !== true) delete plain.pattern;
  return {
    ...plain,
    // An IntOrString has no type.
    ...(plain['x-kubernetes-int-or-string'] !== true && { type: type ?? 'string' }),
    ...(additionalProperties === true && { 'x-kubernetes-preserve-unknown-fields': true }),
    ...(items !== undefined && {
      items:
        plain.maxItems === MAX_TABLE_ENTRIES
          ? withoutRules(items)
          : structural(withSetKeys(items, plain['x-kubernetes-list-map-keys'])),
    }),
    ...(properties !== undefined && { properties: mapValues(properties, structural) }),
    ...(typeof additionalProperties === 'object' && {
      additionalProperties: structural(additionalProperties),
    }),
  };
}

/** The schema for an entry of a list with these keys, which Kubernetes does not allow to be null. */
function withSetKeys(entry: JsonSchema, keys: readonly string[] | undefined): JsonSchema {
  if (keys === undefined || entry.properties === undefined) return entry;
  const fields = Object.entries(entry.properties).map(([key, field]): [string, JsonSchema] => [
    key,
    keys.includes(key) ? without(field, 'nullable') : field,
  ]);
  return { ...entry, properties: Object.fromEntries(fields) };
}

/**
 * The schema for an entry of a very long list, which is a text or an object of texts. It keeps the patterns instead of
 * rules, since a rule for each entry would exceed the cost limit.
 */
function withoutRules({ properties, ...json }: JsonSchema): StructuralSchema {
  delete json['x-kubernetes-validations'];
  delete json['x-kubernetes-int-or-string'];
  return {
    ...structural(json),
    ...(json.pattern !== undefined && { pattern: json.pattern }),
    ...(properties !== undefined && { properties: mapValues(properties, withoutRules) }),
  };
}

/**
 * The schema for a `oneOf`. A value that may be a list or an object, or something else, gets no type, so only the operator checks it.
 */
function either(forms: readonly Omit<JsonSchema, Changed>[]): StructuralSchema {
  const { type, required } = forms[0] ?? {};
  if (type !== 'array' && type !== 'object') return numberOrText(forms);
  return { 'x-kubernetes-preserve-unknown-fields': true, ...(required && { required }) };
}

/**
 * The schema for a value that is a number or a string. The API server applies the bounds to numbers, and the pattern to
 * strings. An IntOrString allows no fractions, so those need a field without a type.
 */
function numberOrText([number, text, ...others]: readonly Omit<JsonSchema, Changed>[]): StructuralSchema {
  if (number === undefined || text?.type !== 'string' || others.length > 0)
    throw new Error('a structural schema has one type, or is a number or a string');
  const { type, ...bounds } = { ...text, ...number };
  return type === 'integer'
    ? { ...bounds, 'x-kubernetes-int-or-string': true }
    : { ...bounds, 'x-kubernetes-preserve-unknown-fields': true };
}

/** Lets the words of each `enum` be written in any letter case. */
export function caseless(schema: StructuralSchema): StructuralSchema {
  const { enum: words, items, properties, ...rest } = schema;
  return {
    ...rest,
    ...(words !== undefined && inAnyCase(words)),
    ...(items !== undefined && { items: caseless(items) }),
    ...(properties !== undefined && { properties: mapValues(properties, caseless) }),
  };
}

/**
 * Appends bounds and defaults to the descriptions: `kubectl explain` does not show them otherwise. From its third use on, a
 * description has only its first sentence, since the whole definition has to fit into an annotation.
 */
export function explained(whole: StructuralSchema): StructuralSchema {
  const uses = new Map<string, number>();
  const explain = (schema: StructuralSchema): StructuralSchema => {
    const { description = '', properties, items } = schema;
    const count = (uses.get(description) ?? 0) + 1;
    uses.set(description, count);
    const text = count > 2 ? description.replace(/(?<=\.) [A-Z`].*/s, '') : description;
    return {
      ...schema,
      ...(text !== '' && { description: text + boundsText(schema) }),
      ...(items !== undefined && { items: explain(items) }),
      ...(properties !== undefined && { properties: mapValues(properties, explain) }),
    };
  };
  return explain(whole);
}

/** Removes the defaults, and drops empty values: the API server must not add fields to a status. */
export function withoutDefaults(schema: StructuralSchema): StructuralSchema {
  const { items, properties, ...rest } = schema;
  delete rest.default;
  delete rest.nullable;
  return {
    ...rest,
    ...(items !== undefined && { items: withoutDefaults(items) }),
    ...(properties !== undefined && { properties: mapValues(properties, withoutDefaults) }),
  };
}

/** Bounds and default of a field as sentences; empty for objects, and for lists and maps that are empty by default. */
export function boundsText(field: StructuralSchema): string {
  return [rangeOf(field), defaultOf(field)].map((part) => (part === '' ? '' : ` ${part}.`)).join('');
}

function rangeOf(field: StructuralSchema): string {
  const { type, pattern, minimum, maximum, items = field } = field;
  const words = wordsOf(items);
  if (words !== undefined) return `Values: ${words.join(', ')}`;
  if (minimum === undefined || maximum === undefined) return '';
  if (pattern === DURATION)
    return `A duration from ${formatDuration(minimum * 1000)} to ${formatDuration(maximum * 1000)}`;
  return type === 'integer' ? `From ${minimum} to ${maximum}` : '';
}

function defaultOf({ type, default: fallback }: StructuralSchema): string {
  if (fallback === undefined || fallback === '') return '';
  const isEmpty = typeof fallback === 'object' && Object.keys(fallback ?? {}).length === 0;
  if (type === 'object' || isEmpty) return '';
  return `Default: ${Array.isArray(fallback) ? fallback.join(', ') : JSON.stringify(fallback).replaceAll('"', '')}`;
}

function mapValues<A, B>(given: Readonly<Record<string, A>>, change: (value: A) => B): Record<string, B> {
  return Object.fromEntries(Object.entries(given).map(([key, value]) => [key, change(value)]));
}
