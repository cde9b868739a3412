import { memoised } from '../../common/memoised.ts';
import type { Draft, Schema } from './schema.ts';

/**
 * Wraps the schema of a large value that is sent again and again and seldom changes, and caches the last result. The
 * same JSON as last time gives the same object without validation, so that later comparisons are cheap too.
 */
export function remembering<T extends object>(schema: Schema<T>): Schema<T> {
  let last: { given: unknown; text: string; value: Draft<T> | undefined } | undefined;
  const textOf = memoised((given: object) => JSON.stringify(given));
  const isKnown = (given: unknown): boolean =>
    typeof given === 'object' && given !== null && textOf(given) === last?.text;
  const write = memoised((value: object) => schema.write(value as Draft<T>));
  return {
    ...schema,
    write: (value) => (value === last?.value ? last.given : write(value)),
    *readAhead(given, at): Iterable<void> {
      if (!isKnown(given)) yield* schema.readAhead?.(given, at) ?? [];
    },
    read(given, at): Draft<T> | undefined {
      if (isKnown(given)) return last?.value;
      const value = schema.read(given, at);
      if (!at.hasProblem()) last = { given, text: textOf(given as object), value };
      return value;
    },
  };
}
