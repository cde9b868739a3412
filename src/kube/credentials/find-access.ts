import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { KubeconfigError, type ApiAccess } from './access.ts';
import { readKubeconfig } from './kubeconfig.ts';

/** Where the kubelet puts the token of the ServiceAccount. */
const SERVICE_ACCOUNT_TOKEN = '/var/run/secrets/kubernetes.io/serviceaccount/token';

/** Options of a command line for the API server. */
export interface AccessOptions {
  /** Default: the files in KUBECONFIG, or ~/.kube/config. */
  kubeconfig?: string | undefined;
  /** Default: the current context. */
  context?: string | undefined;
  /** Folder that stands for / in the paths of the ServiceAccount. */
  root?: string;
}

/**
 * Finds the API server, in this order: the given kubeconfig, the files in KUBECONFIG, the ServiceAccount of this pod, and
 * ~/.kube/config. Returns undefined if there is none. Throws KubeconfigError if the selected file is missing or invalid.
 */
export function findAccess({ kubeconfig, context, root }: AccessOptions): ApiAccess | undefined {
  if (kubeconfig !== undefined) return named([kubeconfig], context);
  const listed = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter((file) => file !== '');
  if (listed.length > 0) return named(listed, context);
  const own = context === undefined ? inClusterAccess(root) : undefined;
  return own ?? readKubeconfig([join(process.env['HOME'] ?? homedir(), '.kube', 'config')], context);
}

function named(files: readonly string[], context: string | undefined): ApiAccess {
  const access = readKubeconfig(files, context);
  if (access === undefined) throw new KubeconfigError(`no such file: ${files.join(', ')}`);
  return access;
}

/** Returns the access by the ServiceAccount of this pod; undefined outside a pod, or if the pod has no token. */
function inClusterAccess(root = ''): ApiAccess | undefined {
  if (!process.env['KUBERNETES_SERVICE_HOST'] || !existsSync(root + SERVICE_ACCOUNT_TOKEN)) return undefined;
  const kubeconfig = new KubeConfig();
  kubeconfig.loadFromCluster(root);
  const namespace = kubeconfig.contexts[0]?.namespace;
  return {
    server: kubeconfig.getCurrentCluster()?.server ?? '',
    kubeconfig,
    ...(namespace && { namespace }),
  };
}
