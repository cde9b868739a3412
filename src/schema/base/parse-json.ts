import { jsonIn } from '../../common/plain-object.ts';
import { DocumentPosition } from './document-position.ts';
import type { Parsed } from './problem.ts';
import type { Schema } from './schema.ts';

/** Reads JSON text with a schema: all its problems, or the value. */
export function parseJson<T>(schema: Schema<T>, text: string): Parsed<T> {
  const at = new DocumentPosition();
  const document = jsonIn(text);
  return at.result(schema.read(document === undefined ? text : document, at));
}
