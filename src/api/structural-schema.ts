import type { JsonSchema } from './json-schema.ts';

type Changed = 'oneOf' | 'items' | 'properties' | 'additionalProperties' | 'pattern';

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
  if (plain['x-kubernetes-int-or-string'] !== true) delete plain.pattern;
  if (oneOf !== undefined) throw new Error('a structural schema has one type');
  return {
    ...plain,
    // An IntOrString has no type.
    ...(plain['x-kubernetes-int-or-string'] !== true && { type: type ?? 'string' }),
    ...(additionalProperties === true && { 'x-kubernetes-preserve-unknown-fields': true }),
    ...(items !== undefined && { items: structural(items) }),
    ...(properties !== undefined && { properties: mapValues(properties, structural) }),
    ...(typeof additionalProperties === 'object' && {
      additionalProperties: structural(additionalProperties),
    }),
  };
}

/** Appends bounds and defaults to the descriptions: `kubectl explain` does not show them otherwise. */
export function explained(schema: StructuralSchema): StructuralSchema {
  const { description, properties, items } = schema;
  return {
    ...schema,
    ...(description !== undefined && { description: description + boundsText(schema) }),
    ...(items !== undefined && { items: explained(items) }),
    ...(properties !== undefined && { properties: mapValues(properties, explained) }),
  };
}

/** Removes the defaults: the API server must not add fields to a status. */
export function withoutDefaults(schema: StructuralSchema): StructuralSchema {
  const { items, properties, ...rest } = schema;
  delete rest.default;
  return {
    ...rest,
    ...(items !== undefined && { items: withoutDefaults(items) }),
    ...(properties !== undefined && { properties: mapValues(properties, withoutDefaults) }),
  };
}

/** How the rule of a duration begins. */
const DURATION_RULE = 'must be a duration ';

/** Bounds and default of a field as sentences; empty for objects, and for lists and maps that are empty by default. */
export function boundsText(field: StructuralSchema): string {
  return [rangeOf(field), defaultOf(field)].map((part) => (part === '' ? '' : ` ${part}.`)).join('');
}

function rangeOf({
  type,
  minimum,
  maximum,
  'x-kubernetes-validations': rules = [],
}: StructuralSchema): string {
  if (type === 'integer' && minimum !== undefined && maximum !== undefined)
    return `From ${minimum} to ${maximum}`;
  const message = rules.find((each) => each.message.startsWith(DURATION_RULE))?.message;
  return message === undefined ? '' : `A duration ${message.slice(DURATION_RULE.length)}`;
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
