import { DocumentPosition } from './document-position.ts';
import type { Parsed } from './problem.ts';
import type { Schema } from './schema.ts';

/** Reads JSON text with a schema: all its problems, or the value. */
export function parseJson<T>(schema: Schema<T>, text: string): Parsed<T> {
  const at = new DocumentPosition();
  const draft = schema.read(documentIn(text), at);
  if (at.problems.length > 0) return { ok: false, problems: at.problems };
  // Without problems the draft is complete.
  return { ok: true, value: draft as T };
}

/** The parsed JSON, or the text itself if it is not JSON. */
function documentIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
