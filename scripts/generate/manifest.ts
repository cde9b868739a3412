import { execFileSync } from 'node:child_process';
import { stringify } from 'yaml';
import { dialogShardDefinition, sipClusterDefinition } from '../../src/schema/resources/crd.ts';
import { readFile, ROOT } from '../repository.ts';

/** The manifest with the CRDs and the operator. */
export const MANIFEST = 'deploy/install.yaml';

const NAMESPACE = 'rehome-system';
const HEAD = `# The CRDs and the operator of Rehome. Deleting these objects ends all calls of all SipClusters.
# Do not edit: \`npm run generate\` writes the CRDs, and scripts/manifest.mjs the rest.
`;
const OPERATOR_BEGINS = '# The operator, as its chart renders it with default values.\n';
const HELM_LABELS = /^ +(app\.kubernetes\.io\/managed-by|helm\.sh\/chart): .*\n/gm;

/** Returns the generated files for an installation without Helm, by path. Writing them needs no Helm either, so the operator's objects stay. */
export const MANIFEST_FILES: Readonly<Record<string, () => string>> = {
  [MANIFEST]: () => manifestWith(readFile(MANIFEST).split(OPERATOR_BEGINS)[1] ?? ''),
  'examples/kustomize/calls.yaml': exampleCluster,
};

/** The manifest, with the operator's objects as this Helm renders them. */
export function renderedManifest(helm = 'helm'): string {
  const release = ['rehome-operator', `${ROOT}helm/rehome-operator`, '--namespace', NAMESPACE];
  const args = ['template', ...release, '--no-hooks', '--set', 'crds.enabled=false'];
  const rendered = execFileSync(helm, args, { encoding: 'utf8' });
  // Versions of Helm differ in their blank lines.
  return manifestWith(rendered.replaceAll(HELM_LABELS, '').replaceAll(/^(# Source: .*| *)\n/gm, ''));
}

function manifestWith(operator: string): string {
  const { version } = JSON.parse(readFile('package.json')) as { version: string };
  const labels = {
    'app.kubernetes.io/name': 'rehome-operator',
    'app.kubernetes.io/instance': 'rehome-operator',
    'app.kubernetes.io/component': 'operator',
    'app.kubernetes.io/part-of': 'rehome',
    'app.kubernetes.io/version': version,
  };
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } };
  const documents = [namespace, sipClusterDefinition, dialogShardDefinition].map((object) =>
    stringify(
      { ...object, metadata: { ...object.metadata, labels } },
      { lineWidth: 0, aliasDuplicateObjects: false },
    ),
  );
  return `${HEAD}${documents.join('---\n')}${OPERATOR_BEGINS}${operator}`;
}

/** The values of the README as a SipCluster. */
function exampleCluster(): string {
  const [, spec = ''] = readFile('examples/helm-values.yaml').split(/^spec:\n/m);
  return `# The cluster of examples/helm-values.yaml, without Helm. \`npm run generate\` writes this file from those values.
apiVersion: v1
kind: Namespace
metadata:
  name: telephony
  labels: { pod-security.kubernetes.io/enforce: privileged }
---
apiVersion: sip.rehome.dev/v1alpha1
kind: SipCluster
metadata: { name: calls, namespace: telephony }
spec:
  image: rehome   # replaced by \`images\` in kustomization.yaml
${spec}`;
}
