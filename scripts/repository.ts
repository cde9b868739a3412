import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** Root folder of the repository, with a trailing slash. */
export const ROOT: string = fileURLToPath(new URL('..', import.meta.url));

/** Reads a file of the repository. */
export function readFile(path: string): string {
  return readFileSync(`${ROOT}${path}`, 'utf8');
}
