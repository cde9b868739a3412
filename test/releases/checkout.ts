import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Where the releases up to 35dc2ae6 have today's folders and files of src. */
const FORMER_PATHS = [
  ['mesh/protocol/', 'gossip/'],
  ['mesh/node/', 'mesh/'],
  ['proxy/base/', 'proxy/'],
  ['proxy/cluster/', 'proxy/shards/'],
  ['proxy/phones/', 'proxy/registrations/'],
] as const;

/** Imports a source file of the checkout in a folder, by today's path of that file. */
export async function load<T>(root: string, file: string): Promise<T> {
  const former = FORMER_PATHS.reduce((path, [now, then]) => path.replace(now, then), file);
  const path = join(root, 'src', file);
  return (await import(existsSync(path) ? path : join(root, 'src', former))) as T;
}
