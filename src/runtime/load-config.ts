import { readFileSync } from 'node:fs';
import { parseYaml, type YamlDocument } from './yaml-documents.ts';

/** An error about a file as a whole, so `path` is empty. */
export interface FileProblem {
  path: '';
  code: 'CONFIG_UNREADABLE' | 'CONFIG_SYNTAX';
  message: string;
  line?: number;
}

/** The content of a file, or its errors. */
export type Loaded<T> = { ok: true; value: T } | { ok: false; problems: FileProblem[] };

/** Reads a text file in UTF-8. Never throws. */
export function loadText(file: string): Loaded<string> {
  return load(file, (bytes) => bytes.toString('utf8'));
}

/** Reads the documents of a YAML or JSON file that are not empty. Never throws. */
export function loadDocuments(file: string): Loaded<YamlDocument[]> {
  const text = load(file, decodeUnicode);
  if (!text.ok) return text;
  const { documents, errors } = parseYaml(text.value, '1.2');
  if (errors.length === 0) return { ok: true, value: documents };
  return { ok: false, problems: errors.map((error) => ({ path: '', code: 'CONFIG_SYNTAX', ...error })) };
}

/** Decodes UTF-8 or UTF-16, and drops a byte order mark. Without one, the first character must be ASCII (YAML 1.2 §5.2). */
export function decodeUnicode(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if ((first === 0xff && second === 0xfe) || second === 0) return new TextDecoder('utf-16le').decode(bytes);
  if ((first === 0xfe && second === 0xff) || first === 0) return new TextDecoder('utf-16be').decode(bytes);
  return new TextDecoder().decode(bytes);
}

function load(file: string, decode: (bytes: Buffer) => string): Loaded<string> {
  try {
    return { ok: true, value: decode(readFileSync(file)) };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { ok: false, problems: [{ path: '', code: 'CONFIG_UNREADABLE', message }] };
  }
}
