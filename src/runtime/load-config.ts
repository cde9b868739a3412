import { closeSync, openSync, readSync } from 'node:fs';
import { PROCESS_MEMORY } from './memory-shares.ts';
import { decodeText } from './text-file.ts';
import { parseYaml, type YamlDocument } from './yaml-documents.ts';

/** The largest file that is read is the memory of the process divided by this. */
const MEMORY_PER_FILE_BYTE = 64;
const PIECE_BYTES = 64 * 1024;

/** An error about a file as a whole, so `path` is empty. */
export interface FileProblem {
  path: '';
  code: 'CONFIG_UNREADABLE' | 'CONFIG_SYNTAX';
  message: string;
  line?: number;
}

/** The content of a file, or its errors. */
export type Loaded<T> = { ok: true; value: T } | { ok: false; problems: FileProblem[] };

/** Reads a text file. Never throws. */
export function loadText(file: string): Loaded<string> {
  try {
    return { ok: true, value: decodeText(readBounded(file)) };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return { ok: false, problems: [{ path: '', code: 'CONFIG_UNREADABLE', message }] };
  }
}

/** Reads the documents of a YAML or JSON file that are not empty. Never throws. */
export function loadDocuments(file: string, memoryBytes?: number): Loaded<YamlDocument[]> {
  const text = loadText(file);
  if (!text.ok) return text;
  const { documents, errors } = parseYaml(text.value, '1.2', memoryBytes);
  if (errors.length === 0) return { ok: true, value: documents };
  return { ok: false, problems: errors.map((error) => ({ path: '', code: 'CONFIG_SYNTAX', ...error })) };
}

/** Reads a file or a descriptor, which may be an endless pipe. Throws if that fails, or if it is too large to be parsed. */
export function readBounded(file: string | number): Buffer {
  const maxBytes = PROCESS_MEMORY.limitBytes / MEMORY_PER_FILE_BYTE;
  const descriptor = typeof file === 'number' ? file : openSync(file, 'r');
  const piece = Buffer.alloc(PIECE_BYTES);
  const pieces: Buffer[] = [];
  try {
    for (let bytes = 0; bytes <= maxBytes;) {
      const length = readSync(descriptor, piece);
      if (length === 0) return Buffer.concat(pieces);
      pieces.push(Buffer.from(piece.subarray(0, length)));
      bytes += length;
    }
  } finally {
    if (descriptor !== file) closeSync(descriptor);
  }
  throw new Error(
    `the file has more than ${Math.floor(maxBytes / 2 ** 20)} MiB, too much for the memory of this process`,
  );
}
