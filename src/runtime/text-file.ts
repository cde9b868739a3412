import { lstatSync, readFileSync, statSync, type Stats } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { TextDecoder } from 'node:util';
import { isUndecoded, NOT_UTF8 } from '../common/undecoded.ts';

const BYTE_ORDER_MARKS: Readonly<Record<string, string>> = { '255,254': 'utf-16le', '254,255': 'utf-16be' };

/** A small file that a setting names. */
export interface TextFile {
  readonly path: string;
  readonly text: string;
}

/** A file cannot be used. The message names it, and the cause in plain words. */
export class FileError extends Error {
  /** Whether the file could be read, so that its content is at fault. */
  readonly isReadable: boolean;

  constructor(message: string, isReadable = true) {
    super(message);
    this.isReadable = isReadable;
  }
}

/** Reads and decodes a file. Rejects with FileError. */
export async function readTextFile(path: string): Promise<TextFile> {
  try {
    return { path, text: decodeText(await readFile(path)) };
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Reads and decodes a file. Throws FileError. */
export function readTextFileSync(path: string): TextFile {
  try {
    return { path, text: decodeText(readFileSync(path)) };
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** The value in a file that has nothing else, such as a password. Throws FileError if it did not decode. */
export function valueIn({ path, text }: TextFile): string {
  if (!isUndecoded(text)) return text.trim();
  throw new FileError(`${path}:${text.split('\n').findIndex(isUndecoded) + 1}: the line ${NOT_UTF8}`);
}

/** The decoder for any file that users write: that of its byte order mark, or else UTF-8. */
export function decoderFor(bytes: Uint8Array): TextDecoder {
  return new TextDecoder(BYTE_ORDER_MARKS[bytes.subarray(0, 2).join()]);
}

/** The text of a user's file. Its reader refuses each value that it uses and that `isUndecoded`. */
export function decodeText(bytes: Uint8Array): string {
  return decoderFor(bytes).decode(bytes);
}

function unreadable(path: string, error: unknown): FileError {
  return new FileError(whyUnreadable(path, error), false);
}

/** Says in plain words, which name the path, why a file could not be opened. */
export function whyUnreadable(path: string, error: unknown): string {
  const { code = 'unknown error' } = error as NodeJS.ErrnoException;
  const directory = dirname(path);
  switch (code) {
    case 'ENOENT':
      if (entryAt(path, lstatSync) !== undefined)
        return `${path} is a symbolic link to a file that does not exist: in a container, mount that file, too`;
      return entryAt(directory, statSync) === undefined
        ? `the directory ${directory} does not exist`
        : `${path} does not exist`;
    case 'ENOTDIR':
      return `${directory} is not a directory: name the directory that has the files`;
    case 'EISDIR':
      return `${path} is a directory, not a file`;
    case 'EACCES':
    case 'EPERM':
      return `${path} cannot be read: this user has no permission for it, or for a directory on the way`;
    default:
      return `${path} cannot be read (${code})`;
  }
}

function entryAt(path: string, stat: (path: string) => Stats): Stats | undefined {
  try {
    return stat(path);
  } catch {
    return undefined;
  }
}
