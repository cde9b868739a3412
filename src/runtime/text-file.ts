import { lstatSync, readFileSync, statSync, type Stats } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isUtf8 } from 'node:buffer';

/** A small file that a setting names. */
export interface TextFile {
  readonly path: string;
  /** The content. A file that is neither UTF-8 nor UTF-16 is read as latin1. */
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
    return { path, text: decode(await readFile(path)) };
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Reads and decodes a file. Throws FileError. */
export function readTextFileSync(path: string): TextFile {
  try {
    return { path, text: decode(readFileSync(path)) };
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Decodes UTF-16 with a byte order mark, as Windows PowerShell writes it, or else UTF-8, or else latin1. */
function decode(bytes: Buffer): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  return isUtf8(bytes) ? new TextDecoder().decode(bytes) : bytes.toString('latin1');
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
