import { HTTP_PORT } from '../../../src/schema/resources/pod-ports.ts';
import type { Deployment } from '../api/client-kinds.ts';

const LABELS = { 'app.kubernetes.io/name': 'rehome-operator' };
const GRACE_SECONDS = 10;
/** Whoever runs this cluster owns the machine. */
const POLICY = {
  privileged: true,
  hostNetwork: true,
  capabilities: ['*'],
  hooks: ['*'],
  priorityClasses: ['*'],
  serviceAccounts: ['*'],
  secrets: ['*'],
  volumeClaims: ['*'],
  siteSecrets: ['*'],
};

/** The Deployment of the operator; `env` is added to its environment. */
export function operatorDeployment(env: Readonly<Record<string, string>>): Deployment {
  const fields = {
    POD_NAME: 'metadata.name',
    POD_NAMESPACE: 'metadata.namespace',
    POD_UID: 'metadata.uid',
    POD_IP: 'status.podIP',
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'rehome-operator', namespace: 'rehome-system', labels: LABELS },
    spec: {
      replicas: 1,
      selector: { matchLabels: LABELS },
      template: {
        metadata: { labels: { ...LABELS, 'sip.rehome.dev/component': 'operator' } },
        spec: {
          terminationGracePeriodSeconds: GRACE_SECONDS,
          containers: [
            {
              name: 'operator',
              image: 'rehome',
              command: ['rehome', 'operator'],
              env: [
                ...Object.entries(fields).map(([name, fieldPath]) => ({
                  name,
                  valueFrom: { fieldRef: { fieldPath } },
                })),
                { name: 'REHOME_POLICY', value: process.env['REHOME_POLICY'] ?? JSON.stringify(POLICY) },
                ...Object.entries(env).map(([name, value]) => ({ name, value })),
              ],
              ports: [{ name: 'http', containerPort: HTTP_PORT }],
              readinessProbe: { httpGet: { path: '/readyz', port: 'http' } },
            },
          ],
        },
      },
    },
  };
}
