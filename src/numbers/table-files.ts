import { readFile, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { whyUnreadable } from '../runtime/text-file.ts';
import { tableParts, type NumbersConfig, type TablePart } from '../schema/routing/number-settings.ts';
import { bytesToRead, type TableFile } from './read-table.ts';

const MAX_FILE_BYTES = 32 * 1024 * 1024;

/** The problem of a file that is not read yet. */
export const NO_MEMORY = 'waits until there is enough free memory to read it';

/** The parts of a ConfigMap that hold files. kubectl puts those that are not UTF-8 into `binaryData`, in base64. */
export interface FileMap {
  readonly data?: Readonly<Record<string, string>>;
  readonly binaryData?: Readonly<Record<string, string>>;
}

/** Reads the file of a table, which messages call `name`. Never rejects. */
export async function fileAt(path: string, name: string, spareBytes = Infinity): Promise<TableFile> {
  try {
    const before = await stat(path);
    if (!before.isFile()) return { name, problem: 'is not a regular file' };
    if (before.size > MAX_FILE_BYTES)
      return { name, problem: `is larger than ${MAX_FILE_BYTES / 2 ** 20} MiB` };
    if (bytesToRead(before.size) > spareBytes) return { name, problem: NO_MEMORY, isPostponed: true };
    const bytes = await readFile(path);
    const { mtimeMs, size } = await stat(path);
    const isSame = mtimeMs === before.mtimeMs && size === bytes.length;
    return isSame ? { name, bytes } : { name, problem: 'changed while it was read' };
  } catch (error) {
    return { name, problem: `cannot be used: ${whyUnreadable(path, error)}` };
  }
}

/** Reads the files that a config in this directory names for a table. */
export async function filesOf(
  numbers: NumbersConfig,
  directory: string,
  spareBytes = Infinity,
): Promise<TableFile[]> {
  const files: TableFile[] = [];
  let leftBytes = spareBytes;
  for (const part of tableParts(numbers)) {
    const file = await fileAt(resolve(directory, part.name), part.name, leftBytes);
    if ('bytes' in file) leftBytes -= file.bytes.length;
    files.push({ ...part, ...file });
  }
  return files;
}

/**
 * The files in a ConfigMap, each named `ConfigMap/key`. If `configMap` is a text, it says why the ConfigMap cannot be
 * read.
 */
export function filesIn(part: TablePart, configMap: FileMap | string): TableFile[] {
  const { name } = part;
  if (typeof configMap === 'string') return [{ name: `ConfigMap ${name}`, problem: configMap }];
  const { binaryData = {}, data = {} } = configMap;
  const files = Object.keys({ ...data, ...binaryData })
    .sort()
    .map((key) => ({
      ...part,
      name: `${name}/${key}`,
      bytes: key in data ? Buffer.from(String(data[key])) : Buffer.from(String(binaryData[key]), 'base64'),
    }));
  return files.length > 0 ? files : [{ name: `ConfigMap ${name}`, problem: 'has no keys' }];
}
