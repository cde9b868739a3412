import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Where earlier releases have today's folders of src. */
const FORMER_PATHS = [
  ['mesh/protocol/', 'gossip/'],
  ['mesh/node/', 'mesh/'],
  ['proxy/base/', 'proxy/'],
  ['proxy/cluster/', 'proxy/shards/'],
  ['proxy/routing/location/', 'proxy/phones/'],
  ['proxy/routing/location/', 'proxy/registrations/'],
] as const;

/** Imports a source file of the checkout in a folder, by today's path of that file. */
export async function load<T>(root: string, file: string): Promise<T> {
  const today = join(root, 'src', file);
  const former = FORMER_PATHS.map(([now, then]) => join(root, 'src', file.replace(now, then)));
  return (await import([today, ...former].find((path) => existsSync(path)) ?? today)) as T;
}
