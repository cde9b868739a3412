import { wordsOf } from '../../src/schema/base/any-case.ts';
import { DURATION } from '../../src/schema/base/duration.ts';
import type { JsonSchema } from '../../src/schema/base/json-schema.ts';
import { SIZE } from '../../src/schema/base/memory-size.ts';
import { NEEDS_QUOTES } from '../../src/schema/base/schema-value.ts';

/** Describes the type of a setting for the user. */
export function typeText(json: JsonSchema): string {
  const words = json.enum ?? wordsOf(json);
  if (words) return words.map((word) => `\`${word}\``).join(' or ');
  const patterns = [json, ...(json.oneOf ?? [])].map(({ pattern }) => pattern);
  if (patterns.includes(DURATION)) return durationText(json);
  if (patterns.includes(SIZE)) return 'size, such as `64Mi`';
  if (json.oneOf) return json.oneOf.map(typeText).join(' or ');
  if (json['x-kubernetes-validations']?.includes(NEEDS_QUOTES) === true) return 'string';
  if (json.type === undefined && json.pattern === undefined) return 'list of strings or string';
  return json.type === undefined ? 'number or string' : singleTypeText(json);
}

function singleTypeText(json: JsonSchema): string {
  if (json.type === 'array') return `list of ${json.items === undefined ? 'values' : pluralText(json.items)}`;
  if (json.type === 'integer') return rangeText(json);
  if (typeof json.additionalProperties === 'object')
    return `map of names to ${pluralText(json.additionalProperties)}`;
  return { string: 'string', boolean: '`true` or `false`' }[String(json.type)] ?? 'object';
}

/** The type of several values, such as the items of a list. */
function pluralText(json: JsonSchema): string {
  const text = typeText(json);
  return ['string', 'object', 'duration'].includes(text) ? `${text}s` : text;
}

function durationText(json: JsonSchema): string {
  const [number = json] = json.oneOf ?? [];
  const isWhole = number.type === 'integer' || number['x-kubernetes-int-or-string'] === true;
  return isWhole ? `duration, ${rangeText(number)} s` : 'duration';
}

function rangeText({ minimum = 0, maximum }: JsonSchema): string {
  return maximum === undefined ? `${minimum} or more` : `${minimum} to ${maximum}`;
}
