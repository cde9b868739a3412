import { KubeError } from '../kube/api.ts';
import { KubeconfigError } from '../kube/credentials/kubeconfig.ts';
import { ManifestError } from '../kube/manifest.ts';
import { OrderError } from './give-order.ts';
import { MissingRoleError } from './missing-role.ts';

/** Describes a failure of the cluster or of a file in one line, worded as in kubectl where possible. Rethrows any other error. */
export function failureLine(error: unknown): string {
  if (error instanceof KubeError) return serverError(error);
  if (error instanceof ManifestError || error instanceof KubeconfigError || error instanceof MissingRoleError)
    return `error: ${error.message}`;
  if (error instanceof OrderError) return error.message.replace(/^/gm, 'error: ');
  throw error;
}

function serverError({ reason, message }: KubeError): string {
  return reason === 'Unreachable'
    ? `error: the API server does not answer: ${message}`
    : `Error from server (${reason}): ${message}`;
}
