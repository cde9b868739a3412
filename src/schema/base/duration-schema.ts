import { SECOND_MS } from '../../common/time-units.ts';
import { DURATION, formatDuration, parseDuration } from './duration.ts';
import type { JsonSchema } from './json-schema.ts';
import { Invalid, quoted, value, type Schema } from './schema.ts';

const MAX_LENGTH = 40;
const TEXT: JsonSchema = { type: 'string', pattern: DURATION, maxLength: MAX_LENGTH };

/** A duration within bounds, both included, in milliseconds; written as `500ms` or `1s`. */
export function duration(minimumMs: number, maximumMs: number): Schema<number> {
  const number = { type: 'number', minimum: minimumMs / SECOND_MS, maximum: maximumMs / SECOND_MS };
  const read = (given: unknown): number | Invalid => readDuration(given, minimumMs, maximumMs);
  return { ...value({ oneOf: [number, TEXT] }, read, formatDuration), unit: 'Ms' };
}

/** A duration within bounds, both included, in whole seconds; written as a number. */
export function seconds(minimum: number, maximum: number): Schema<number> {
  return value({ oneOf: [{ type: 'integer', minimum, maximum }, TEXT] }, (given) => {
    const ms = readDuration(given, minimum * SECOND_MS, maximum * SECOND_MS);
    if (ms instanceof Invalid)
      return typeof ms.meaning === 'number' ? new Invalid(ms.code, ms.message, ms.meaning / SECOND_MS) : ms;
    if (ms % SECOND_MS === 0) return ms / SECOND_MS;
    return new Invalid('CONFIG_VALUE', `must be whole seconds, is ${String(given)}`);
  });
}

function readDuration(given: unknown, minimumMs: number, maximumMs: number): number | Invalid {
  const malformed = `must be a duration such as 500ms, 30s, 5m, 1h30m or 1d, is ${quoted(given)}`;
  if (typeof given !== 'string' && typeof given !== 'number') return new Invalid('CONFIG_TYPE', malformed);
  const text = String(given);
  const ms = text.length > MAX_LENGTH ? undefined : parseDuration(text);
  if (ms === undefined) return new Invalid('CONFIG_VALUE', malformed);
  if (ms >= minimumMs && ms <= maximumMs) return ms;
  const range = `from ${formatDuration(minimumMs)} to ${formatDuration(maximumMs)}`;
  const unit = Number.isNaN(Number(text)) ? '' : ' (a number without a unit is seconds)';
  return new Invalid('CONFIG_VALUE', `must be a duration ${range}, is ${text}${unit}`, ms);
}
