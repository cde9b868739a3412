// Reads documents that an operator has accepted. A later release may refuse more than that operator did, and must still
// keep the cluster running.

import { isPlainObject } from '../../common/plain-object.ts';
import { DocumentPosition } from './document-position.ts';
import type { Problem } from './problem.ts';
import type { Draft, Schema } from './schema.ts';

/**
 * Reads a document with the values that the schema refuses, and without checks across fields. Undefined if a part of it
 * would be lost, such as an unknown field: a route without one of its conditions would take too many calls.
 */
export function readAccepted<T>(
  schema: Schema<T>,
  document: unknown,
  at = new DocumentPosition('', [], false, true),
): Draft<T> | undefined {
  const draft = schema.read(document, at);
  return draft !== undefined && hasAll(schema.write(draft), document) ? draft : undefined;
}

/**
 * Reads a document that a pod has from its operator, in spite of its `problems`. Undefined unless they all have a
 * path that `ofSpec` matches, and nothing is lost or missing.
 */
export function readOperatorsDocument<T>(
  schema: Schema<T>,
  document: unknown,
  problems: readonly Problem[],
  ofSpec: RegExp,
): T | undefined {
  if (!problems.every(({ path }) => ofSpec.test(path))) return undefined;
  const at = new DocumentPosition('', [], true, true);
  const draft = readAccepted(schema, document, at);
  return at.problems.some(({ code }) => code === 'CONFIG_REQUIRED') ? undefined : (draft as T | undefined);
}

/** Whether `written` has a value wherever `given` has one. */
function hasAll(written: unknown, given: unknown): boolean {
  if (Array.isArray(written) && Array.isArray(given))
    return written.length >= given.length && given.every((each, index) => hasAll(written[index], each));
  if (isPlainObject(written) && isPlainObject(given))
    return Object.entries(given).every(([key, each]) => hasAll(written[key], each));
  return written !== undefined || given === undefined || given === null;
}
