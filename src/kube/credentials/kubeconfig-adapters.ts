import { readFileSync } from 'node:fs';

// Adapts a kubeconfig for @kubernetes/client-node 2.0.2, to add what kubectl does with it and the library does not.

type Fields = Record<string, unknown>;

export interface Cluster extends Fields {
  server?: string;
  'certificate-authority'?: string;
  extensions?: { name: string; extension: unknown }[];
}

export interface User extends Fields {
  tokenFile?: string;
  exec?: ExecPlugin;
}

/** A credential plugin (client.authentication.k8s.io). */
interface ExecPlugin extends Fields {
  apiVersion?: string;
  env?: { name: string; value: string }[] | null;
  provideClusterInfo?: boolean;
}

/** Accepts a URL that ends in a slash, and a server without TLS, which has no certificate to verify. */
export function adaptCluster(cluster: Cluster = {}): Cluster {
  const { server = '' } = cluster;
  const protocol = URL.parse(server)?.protocol ?? '';
  if (!/^https?:$/.test(protocol)) throw new Error(`server is not an http or https URL: ${server}`);
  const verification = protocol === 'http:' && { 'insecure-skip-tls-verify': true };
  return { ...cluster, ...verification, server: server.replace(/\/$/, '') };
}

/**
 * Fields of a user that are refused. The library ignores them, so that requests would have the rights of another user.
 */
const UNSUPPORTED = ['as-groups', 'as-uid', 'as-user-extra'];

/**
 * Hands `tokenFile` to the provider that follows such a file. Describes the cluster to a credential plugin, in the variable that
 * the plugin interface requires.
 */
export function adaptUser(user: User, cluster: Cluster = {}): User {
  const unsupported = UNSUPPORTED.find((name) => name in user);
  if (unsupported !== undefined) throw new Error(`${unsupported} is not supported`);
  const { tokenFile } = user;
  if (tokenFile) return { ...user, token: '', 'auth-provider': { name: 'tokenFile', config: { tokenFile } } };
  if (user.exec === undefined) return user;
  const { apiVersion, env, provideClusterInfo } = user.exec;
  const spec = { interactive: false, ...(provideClusterInfo === true && { cluster: clusterInfo(cluster) }) };
  const value = JSON.stringify({ apiVersion, kind: 'ExecCredential', spec });
  return { ...user, exec: { ...user.exec, env: [...(env ?? []), { name: 'KUBERNETES_EXEC_INFO', value }] } };
}

/** Extension of a cluster with settings for its plugin. */
const EXEC_EXTENSION = 'client.authentication.k8s.io/exec';

/** Returns a cluster as in client.authentication.k8s.io/v1, which has the CA certificates inline. */
function clusterInfo({ 'certificate-authority': file, extensions, ...info }: Cluster): Fields {
  const config = extensions?.find(({ name }) => name === EXEC_EXTENSION)?.extension;
  return {
    ...info,
    ...(file && { 'certificate-authority-data': readFileSync(file).toString('base64') }),
    ...(config !== undefined && { config }),
  };
}
