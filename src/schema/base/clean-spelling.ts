import { isPlainObject } from '../../common/plain-object.ts';
import type { JsonSchema } from './json-schema.ts';

const FLAGS: ReadonlyMap<string, boolean> = new Map([
  ...['true', 'yes', 'y', 'on'].map((word) => [word, true] as const),
  ...['false', 'no', 'n', 'off'].map((word) => [word, false] as const),
]);
const WHOLE_NUMBER = /^\+?\d+(?:_\d+)*$/;

/**
 * Gives the values of a YAML file the types that the schema asks for: text stays as it was typed, quoted numbers and
 * flags lose their quotes, and a single value becomes a list. `typed` is the same document with each number and flag as
 * the text that the user typed. A value that fits no type is left as it is, and is reported when the document is read.
 */
export function cleanSpelling(given: unknown, typed: unknown, json: JsonSchema): unknown {
  if (given === null || given === undefined) return given;
  const schema = alternativeFor(given, json);
  switch (schema.type) {
    case 'object':
      return isPlainObject(given) && isPlainObject(typed) ? cleanObject(given, typed, schema) : given;
    case 'array':
      return cleanList(given, typed, schema.items ?? {});
    default:
      return typeof typed === 'string' ? cleanScalar(given, typed, schema) : given;
  }
}

/** Chooses among the `oneOf` of a schema: the alternative with the type of the value, or else the first. */
function alternativeFor(given: unknown, json: JsonSchema): JsonSchema {
  return json.oneOf?.find(({ type }) => hasType(given, type)) ?? json.oneOf?.[0] ?? json;
}

function hasType(given: unknown, type: string | undefined): boolean {
  if (Array.isArray(given)) return type === 'array';
  return type === typeof given || (type === 'integer' && typeof given === 'number');
}

function cleanObject(
  given: Record<string, unknown>,
  typed: Record<string, unknown>,
  { properties = {}, additionalProperties }: JsonSchema,
): unknown {
  const entries = Object.entries(given).map(([key, each]): [string, unknown] => {
    const schema = Object.hasOwn(properties, key) ? properties[key] : additionalProperties;
    return [key, typeof schema === 'object' ? cleanSpelling(each, typed[key], schema) : each];
  });
  return Object.fromEntries(entries);
}

function cleanList(given: unknown, typed: unknown, item: JsonSchema): unknown {
  if (Array.isArray(given) && Array.isArray(typed))
    return given.map((each: unknown, index) => cleanSpelling(each, typed[index], item));
  if (typeof given === 'string' && given.includes(',') && !allows(item, given))
    return given.split(',').map((each) => each.trim());
  const isObjects = item.type === 'object';
  const isItem = isPlainObject(given) ? isObjects && Object.keys(given).length > 0 : !isObjects;
  return isItem ? [cleanSpelling(given, typed, item)] : given;
}

/** Whether a text can be a single item, as far as the schema tells. */
function allows({ enum: words, pattern = '' }: JsonSchema, text: string): boolean {
  return words === undefined && new RegExp(pattern).test(text);
}

function cleanScalar(given: unknown, typed: string, { type, enum: words }: JsonSchema): unknown {
  if (type === 'string' || words !== undefined) return typed;
  if (typeof given !== 'string') return given;
  const text = given.trim().toLowerCase();
  if (type === 'boolean') return FLAGS.get(text) ?? given;
  return type === 'integer' && WHOLE_NUMBER.test(text) ? Number(text.replaceAll('_', '')) : given;
}
