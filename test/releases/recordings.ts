import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const FOLDER = fileURLToPath(new URL('.', import.meta.url));

/** The release whose surface stays, and whose pods share a mesh with today's. */
export const LAST_RELEASE = 'c6506ebb';

/** The names of the recorded releases, each of which has a folder here. */
export const RELEASES: string[] = readdirSync(FOLDER, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/** The path of a file of a release. */
export function pathOf(release: string, file: string): string {
  return join(FOLDER, release, file);
}

/** The content of a JSON file of a release. */
export function recorded<T>(release: string, file: string): T {
  return JSON.parse(readFileSync(pathOf(release, file), 'utf8')) as T;
}

/** The releases that have this file. */
export function releasesWith(file: string): string[] {
  return RELEASES.filter((release) => existsSync(pathOf(release, file)));
}
