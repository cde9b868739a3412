import { printable } from '../../common/printable.ts';
import { KubeError } from '../../kube/api.ts';

/** The name that the operator's chart gives the role, if it is installed as in docs/start/install-kubernetes.md. */
const ROLE = 'rehome-system:rehome-operator-commands';

/** The API server does not let the user list the pods or read their pages. */
export class MissingRoleError extends Error {}

/** Rethrows the failure of a request for pods, as a MissingRoleError if the API server has forbidden it. */
export function explainRefusal(error: unknown): never {
  if (!(error instanceof KubeError) || error.reason !== 'Forbidden') throw error;
  // A pod can answer 403, too, but not in the words of the API server.
  const [, refusal] = /^pods (?:"[^"]*" )?is forbidden: (.*)/.exec(error.message) ?? [];
  if (refusal === undefined) throw error;
  throw new MissingRoleError(
    `${printable(refusal)}; ask for a binding to the role ${ROLE} ` +
      '(its name begins with the namespace and the name of the operator)',
  );
}

/** Swallows a MissingRoleError, for a step that a command can do without. Rethrows all other errors. */
export function ignoreMissingRole(error: unknown): void {
  if (!(error instanceof MissingRoleError)) throw error;
}
