import { join } from 'node:path';
import { helm, kubectlWith } from './kubectl.ts';
import { imageParts, readSettings } from './settings.ts';

/** The one operator of all suites. */
export const OPERATOR_NAMESPACE = 'rehome-e2e-operator';
export const OPERATOR_RELEASE = 'rehome';
export const OPERATOR_SELECTOR = 'app.kubernetes.io/component=operator';

const CHART = 'helm/rehome-operator';
/** The image may have to be pulled. */
const READY_WITHIN_SECONDS = 120;

/** Installs the operator for all namespaces from the chart in `root`, if it is not there as it should be, and waits until one leads. */
export async function installOperator(image: string = readSettings().image, root = '.'): Promise<void> {
  const { repository, tag } = imageParts(image);
  await helm(
    'upgrade',
    '--install',
    OPERATOR_RELEASE,
    join(root, CHART),
    '-n',
    OPERATOR_NAMESPACE,
    '--create-namespace',
    // CRDs that an earlier release left behind are taken over.
    '--take-ownership',
    '--set-json',
    `image=${JSON.stringify({ repository, tag })}`,
    '--set',
    'policy.volumeClaims={decks}',
    // Some suites use the network of the nodes.
    '--set',
    'policy.hostNetwork=true',
    '--set-json',
    'policy.secrets=["accounts","accounts-1","accounts-2","accounts-3","carrier","edge-tls","telnyx","trunk","twilio"]',
  );
  await operatorRolledOut();
}

export async function operatorRolledOut(): Promise<void> {
  const deployments = ['deployment', '-n', OPERATOR_NAMESPACE, '-l', OPERATOR_SELECTOR];
  const rollout = ['rollout', 'status', ...deployments, `--timeout=${READY_WITHIN_SECONDS}s`];
  await kubectlWith({ timeoutMs: 2 * READY_WITHIN_SECONDS * 1000 }, ...rollout);
}
