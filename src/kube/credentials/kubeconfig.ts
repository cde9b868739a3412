import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parse } from 'yaml';
import type { ApiAccess } from './access.ts';
import { adaptCluster, adaptUser, followTokenFile, type Cluster, type User } from './kubeconfig-adapters.ts';

/** A kubeconfig is invalid or unsupported. The message is one line for the user. */
export class KubeconfigError extends Error {
  override readonly name = 'KubeconfigError';
}

interface Context {
  cluster?: string;
  user?: string;
  namespace?: string;
}

/** An entry of a list in a kubeconfig. It has the field that its list is named after. */
interface Entry {
  name: string;
  context?: Context;
  cluster?: Cluster;
  user?: User | null;
}

interface Kubeconfig {
  'current-context'?: string;
  contexts?: Entry[] | null;
  clusters?: Entry[] | null;
  users?: Entry[] | null;
}

/**
 * Reads the access of a context, by default the current one, from kubeconfig files. Missing files are ignored; resolves to undefined
 * if all are missing. Rejects with KubeconfigError if a file is invalid or needs an unsupported feature.
 */
export async function readKubeconfig(
  files: readonly string[],
  context?: string,
): Promise<ApiAccess | undefined> {
  const found = files.filter((file) => existsSync(file));
  if (found.length === 0) return undefined;
  try {
    return await accessOf(selectContext(found.map(readFile), context));
  } catch (error) {
    const [line = ''] = (error as Error).message.split('\n');
    throw new KubeconfigError(`${found.join(', ')}: ${line}`, { cause: error });
  }
}

/** The entries that a context refers to. */
interface Selected {
  cluster: Cluster;
  user: User;
  namespace: string | undefined;
}

async function accessOf({ cluster, user, namespace }: Selected): Promise<ApiAccess> {
  // The library is loaded only here, because that takes half a second of CPU and 90 MB. An operator that runs in a
  // cluster never needs it.
  const { KubeConfig } = await import('./kube-config-class.ts');
  const kubeconfig = new KubeConfig();
  const name = 'selected';
  const document = {
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster: adaptCluster(cluster) }],
    users: [{ name, user: adaptUser(user, cluster) }],
  };
  kubeconfig.loadFromString(JSON.stringify(document));
  for (const loaded of kubeconfig.users) if (user.tokenFile) followTokenFile(loaded, user.tokenFile);
  return { server: cluster.server ?? '', kubeconfig, ...(namespace !== undefined && { namespace }) };
}

/** Finds the entries of a context. As in kubectl, the first entry with a name counts. */
function selectContext(files: readonly Kubeconfig[], wanted: string | undefined): Selected {
  const name = wanted ?? files.map((file) => file['current-context']).find(Boolean);
  if (name === undefined) throw new Error('no current context; choose one with --context');
  const entry = (kind: 'context' | 'cluster' | 'user', named = ''): Entry => {
    const found = files.flatMap((file) => file[`${kind}s`] ?? []).find((each) => each.name === named);
    if (found === undefined) throw new Error(`no ${kind} "${named}"`);
    return found;
  };
  const { context = {} } = entry('context', name);
  const { cluster = {} } = entry('cluster', context.cluster);
  const user = context.user ? entry('user', context.user).user : undefined;
  return { cluster, user: user ?? {}, namespace: context.namespace };
}

/** Reads a file and makes its paths absolute. */
function readFile(file: string): Kubeconfig {
  const document = (parse(readFileSync(file, 'utf8')) ?? {}) as Kubeconfig;
  const folder = dirname(resolve(file));
  for (const { cluster, user } of [...(document.clusters ?? []), ...(document.users ?? [])])
    for (const fields of [cluster, user, user?.exec]) makeAbsolute(fields ?? {}, folder);
  return document;
}

const PATHS = ['certificate-authority', 'client-certificate', 'client-key', 'tokenFile', 'command'];

function makeAbsolute(fields: Record<string, unknown>, folder: string): void {
  for (const name of PATHS) {
    const path = fields[name];
    // A command without a slash is searched on PATH.
    if (typeof path === 'string' && path !== '' && (name !== 'command' || path.includes('/')))
      fields[name] = resolve(folder, path);
  }
}
