import { didYouMean } from '../../../src/schema/base/did-you-mean.ts';
import type { StructuralSchema } from '../../../src/schema/resources/structural-schema.ts';
import { isPlainObject } from '../../../src/common/plain-object.ts';
import { sameJson, type JsonObject } from './json.ts';

/** Problems of a value by the schema of a CustomResourceDefinition, without its CEL rules. */
export function schemaProblems(schema: StructuralSchema, value: unknown, path = ''): string[] {
  const wrong = typeProblem(schema, value) ?? boundProblem(schema, value);
  if (wrong !== undefined) return [`${path}: Invalid value: ${JSON.stringify(value)}: ${wrong}`];
  if (Array.isArray(value)) return listProblems(schema, value, path);
  return isPlainObject(value) ? objectProblems(schema, value, path) : [];
}

function needsNoType(schema: StructuralSchema, value: unknown): boolean {
  if (value === null && 'nullable' in schema) return true;
  return schema.type === undefined && schema['x-kubernetes-preserve-unknown-fields'] === true;
}

function typeProblem(schema: StructuralSchema, value: unknown): string | undefined {
  if (needsNoType(schema, value)) return undefined;
  const type = Array.isArray(value) ? 'array' : Number.isInteger(value) ? 'integer' : typeof value;
  if (schema['x-kubernetes-int-or-string'] === true)
    return type === 'integer' || type === 'string' ? undefined : 'must be an integer or a string';
  const fits = type === schema.type || (schema.type === 'number' && type === 'integer');
  return value !== null && fits ? undefined : `must be of type ${schema.type ?? 'any'}`;
}

/** A limit of a schema, the measure of a value that it limits, its side and its unit. */
const BOUNDS: readonly [keyof StructuralSchema, (value: unknown) => unknown, 'least' | 'most', string][] = [
  ['minimum', (value) => value, 'least', ''],
  ['maximum', (value) => value, 'most', ''],
  ['minLength', (value) => (typeof value === 'string' ? value.length : undefined), 'least', ' characters'],
  ['maxLength', (value) => (typeof value === 'string' ? value.length : undefined), 'most', ' characters'],
  ['minItems', (value) => (Array.isArray(value) ? value.length : undefined), 'least', ' items'],
  ['maxItems', (value) => (Array.isArray(value) ? value.length : undefined), 'most', ' items'],
  [
    'maxProperties',
    (value) => (isPlainObject(value) ? Object.keys(value).length : undefined),
    'most',
    ' entries',
  ],
];

/** The regular expression of a rule, as `matchesInCel` writes it. */
const MATCHES = /^self\.matches\(r"([^"]+)"\)/;

function boundProblem(schema: StructuralSchema, value: unknown): string | undefined {
  const { enum: allowed, 'x-kubernetes-validations': rules = [] } = schema;
  for (const [name, measure, side, unit] of BOUNDS) {
    const limit = schema[name];
    const measured = measure(value);
    if (typeof limit !== 'number' || typeof measured !== 'number') continue;
    if (side === 'least' ? measured < limit : measured > limit) return `must be at ${side} ${limit}${unit}`;
  }
  if (typeof value !== 'string') return undefined;
  if (allowed !== undefined && !allowed.includes(value)) return `must be one of ${allowed.join(', ')}`;
  return rules.find(({ rule }) => !new RegExp(MATCHES.exec(rule)?.[1] ?? '', 'u').test(value))?.message;
}

function listProblems({ items, ...schema }: StructuralSchema, list: unknown[], path: string): string[] {
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  const isSame = (one: unknown, other: unknown): boolean =>
    isPlainObject(one) && isPlainObject(other) && keys.every((key) => sameJson(one[key], other[key]));
  return list.flatMap((item, index) => {
    const at = `${path}[${index}]`;
    const isRepeated = keys.length > 0 && list.slice(0, index).some((other) => isSame(item, other));
    return isRepeated
      ? [`${at}: Duplicate value: ${JSON.stringify(item)}`]
      : items === undefined
        ? []
        : schemaProblems(items, item, at);
  });
}

function objectProblems(schema: StructuralSchema, object: JsonObject, path: string): string[] {
  const missing = (schema.required ?? []).filter((name) => object[name] === undefined);
  return [
    ...missing.map((name) => `${below(path, name)}: Required value`),
    ...Object.entries(object).flatMap(([name, value]) => {
      const member = schema.properties?.[name] ?? schema.additionalProperties;
      return member === undefined || value === undefined
        ? []
        : schemaProblems(member, value, below(path, name));
    }),
  ];
}

/** Fields of a value that its schema does not have, for `kubectl --validate`. */
export function unknownFields(schema: StructuralSchema, value: unknown, path = ''): string[] {
  if (Array.isArray(value))
    return value.flatMap((item, index) => unknownFields(schema.items ?? {}, item, `${path}[${index}]`));
  const { properties, additionalProperties } = schema;
  if (!isPlainObject(value) || (properties === undefined && additionalProperties === undefined)) return [];
  return Object.entries(value).flatMap(([name, member]) => {
    const known = properties?.[name] ?? additionalProperties;
    if (known !== undefined) return unknownFields(known, member, below(path, name));
    if (schema['x-kubernetes-preserve-unknown-fields'] === true) return [];
    const near = didYouMean(name, Object.keys(properties ?? {}));
    return [`unknown field "${below(path, name)}"${near === undefined ? '' : `, did you mean ${near}?`}`];
  });
}

/** A copy of a value with the defaults of its schema. */
export function withDefaults(schema: StructuralSchema, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => withDefaults(schema.items ?? {}, item));
  if (!isPlainObject(value)) return value;
  const missing = Object.entries(schema.properties ?? {}).filter(
    ([name, member]) => value[name] === undefined && member.default !== undefined,
  );
  const whole = { ...value, ...Object.fromEntries(missing.map(([name, member]) => [name, member.default])) };
  return Object.fromEntries(
    Object.entries(whole).map(([name, member]) => {
      const known = schema.properties?.[name] ?? schema.additionalProperties;
      return [name, known === undefined ? member : withDefaults(known, member)];
    }),
  );
}

function below(path: string, name: string): string {
  return path === '' ? name : `${path}.${name}`;
}
