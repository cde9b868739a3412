import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { parse } from 'yaml';
import { decodeText } from '../../runtime/text-file.ts';
import { KubeconfigError, type ApiAccess } from './access.ts';
import { adaptCluster, adaptUser, type Cluster, type User } from './kubeconfig-adapters.ts';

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
 * Reads the access of a context, by default the current one, from kubeconfig files. Missing files are ignored; returns undefined
 * if all are missing. Throws KubeconfigError if a file is invalid or needs an unsupported feature.
 */
export function readKubeconfig(files: readonly string[], context?: string): ApiAccess | undefined {
  const found = files.filter((file) => existsSync(file));
  if (found.length === 0) return undefined;
  try {
    const { cluster, user, namespace } = selectContext(found.map(readFile), context);
    const kubeconfig = load(cluster, user);
    return { server: cluster.server ?? '', kubeconfig, ...(namespace !== undefined && { namespace }) };
  } catch (error) {
    const [line = ''] = (error as Error).message.split('\n');
    throw new KubeconfigError(`${found.join(', ')}: ${line}`, { cause: error });
  }
}

/** The kubeconfig of an access, or else one with its server, token and CA certificates. */
export function kubeconfigOf({ kubeconfig, server, token, ca }: ApiAccess): KubeConfig {
  if (kubeconfig !== undefined) return kubeconfig;
  const authority =
    ca &&
    ('file' in ca ? { 'certificate-authority': ca.file } : { 'certificate-authority-data': btoa(ca.text) });
  const user = token && ('file' in token ? { tokenFile: token.file } : { token: token.text });
  return load({ server, ...authority }, user ?? {});
}

/** The entries that a context refers to. */
interface Selected {
  cluster: Cluster;
  user: User;
  namespace: string | undefined;
}

function load(cluster: Cluster, user: User): KubeConfig {
  const kubeconfig = new KubeConfig();
  const name = 'selected';
  const document = {
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    clusters: [{ name, cluster: adaptCluster(cluster) }],
    users: [{ name, user: adaptUser(user, cluster) }],
  };
  kubeconfig.loadFromString(JSON.stringify(document));
  return kubeconfig;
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
  const document = (parse(decodeText(readFileSync(file))) ?? {}) as Kubeconfig;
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
