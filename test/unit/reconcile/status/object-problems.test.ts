import { describe, expect, it } from '@jest/globals';
import { ANNOTATIONS } from '../../../../src/schema/resources/annotations.ts';
import type { Observed } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import type { Plan } from '../../../../src/reconcile/step.ts';
import { settled } from '../settled.ts';
import { SimulatedCluster } from '../world.ts';

function planWith(cluster: SimulatedCluster, change: Partial<Observed['cluster']>): Plan {
  const observed = cluster.observed();
  return plan({ ...observed, cluster: { ...observed.cluster, ...change } }, cluster.nowMs);
}

function finding({ steps }: Plan): string {
  const [status] = steps.flatMap((step) => (step.type === 'clusterStatus' ? [step.status] : []));
  const found = status?.conditions.find(({ type }) => type === 'ReferencesFound');
  return `${found?.reason ?? ''}: ${found?.message ?? ''}`;
}

function foreign(
  kind: string,
  name: string,
): { apiVersion: string; kind: string; metadata: { name: string } } {
  return { apiVersion: 'v1', kind, metadata: { name } };
}

describe('the Secret with the credentials of a target', () => {
  const targets = [{ name: 'trunk', addresses: ['192.0.2.1'], credentials: { secretName: 'login' } }];
  const cluster = settled({ shards: 3, targets });

  /** A plan after the first pod has reported these credentials as missing. */
  function planned(target: string, files: string[], restartHash?: string): Plan {
    const observed = cluster.observed();
    const pods = observed.pods.map((pod, index) => {
      if (index > 0 || pod.report === undefined) return pod;
      const report = { ...pod.report, missingCredentials: [{ target, files }] };
      const annotations = {
        ...pod.metadata.annotations,
        ...(restartHash && { [ANNOTATIONS.restartHash.key]: restartHash }),
      };
      return { ...pod, report, metadata: { ...pod.metadata, annotations } };
    });
    return plan({ ...observed, pods }, cluster.nowMs);
  }

  it.each([
    [['username', 'password'], 'no username and no password'],
    [['password'], 'no password'],
  ])('is reported if a pod does not find %j', (files, what) => {
    expect(finding(planned('trunk', files))).toBe(
      `ReferencesMissing: Secret login with the credentials of target trunk does not exist, or has ${what}`,
    );
  });

  it('is not reported by pods that do not mount it yet', () => {
    expect(finding(planned('trunk', ['password'], 'older'))).not.toContain('Secret');
  });

  it('is not reported if it is complete', () => {
    expect(cluster.plan().steps).toEqual([]);
    expect(planned('other', ['password']).steps).toEqual([]);
  });
});

describe('a Secret with certificates', () => {
  const listener = { name: 'public', transports: ['TLS'], tls: { secretNames: ['sip-tls'] } };
  const target = { name: 'trunk', addresses: ['192.0.2.1;transport=tls'], tls: { caSecretName: 'trunk-ca' } };
  const cluster = settled({ shards: 3, listeners: [listener], targets: [target] });

  it('is reported if a pod finds no valid one', () => {
    const observed = cluster.observed();
    const missingCertificates = ['/etc/rehome/tls/trunk-ca', '/etc/rehome/tls/former'];
    const pods = observed.pods.map((pod) =>
      pod.report ? { ...pod, report: { ...pod.report, missingCertificates } } : pod,
    );
    expect(finding(plan({ ...observed, pods }, cluster.nowMs))).toBe(
      'ReferencesMissing: Secret trunk-ca does not exist, or has no valid certificate',
    );
    expect(cluster.plan().steps).toEqual([]);
  });
});

describe('an object of someone else with a name that the operator needs', () => {
  it.each([
    ['ConfigMap', 'edge-proxy'],
    ['PodDisruptionBudget', 'edge'],
    ['NetworkPolicy', 'edge'],
    ['Service', 'edge-mesh'],
    ['DialogShard', 'edge-00'],
  ])('is never changed, and is reported: %s %s', (kind, name) => {
    const cluster = new SimulatedCluster({ shards: 3 });
    const planned = planWith(cluster, { objects: [foreign(kind, name)] });
    expect(finding(planned)).toBe(`NameTaken: ${kind} ${name} exists, but does not belong to this cluster`);
    const touched = planned.steps.flatMap((step) => {
      if (step.type === 'applyObject' || step.type === 'createShard')
        return [`${step.object.kind} ${step.object.metadata.name}`];
      return [];
    });
    expect(touched).not.toContain(`${kind} ${name}`);
    expect(touched.length).toBeGreaterThan(3);
    // A pod would start with the config of someone else.
    expect(planned.steps.filter(({ type }) => type === 'createPod')).toHaveLength(
      kind === 'ConfigMap' ? 0 : 3,
    );
  });

  it('is not reported if the spec does not need the name', () => {
    const cluster = settled({
      shards: 3,
      service: { enabled: false },
      networkPolicy: { enabled: false },
    });
    const names = [
      ['Service', 'edge'],
      ['NetworkPolicy', 'edge'],
      // Shards of the clusters edge-eu and core.
      ['DialogShard', 'edge-eu-00'],
      ['DialogShard', 'edge-03'],
    ] as const;
    const { objects } = cluster.observed().cluster;
    const others = names.map(([kind, name]) => foreign(kind, name));
    expect(planWith(cluster, { objects: [...(objects ?? []), ...others] }).steps).toEqual([]);
  });
});

it('an object that Kubernetes rejected is reported', () => {
  const cluster = settled({ shards: 3 });
  const rejectedObjects = [{ name: 'Service edge', why: 'exceeded quota: services.loadbalancers' }];
  const planned = plan({ ...cluster.observed(), rejectedObjects }, cluster.nowMs);
  expect(finding(planned)).toBe(
    'ObjectRejected: Kubernetes rejected Service edge: exceeded quota: services.loadbalancers',
  );
});

it('an object that another client keeps changing is reported', () => {
  const cluster = settled({ shards: 3 });
  const planned = plan({ ...cluster.observed(), contestedObjects: ['Service edge'] }, cluster.nowMs);
  expect(finding(planned)).toBe('ObjectContested: another client keeps changing Service edge');
});

it('a listener without the transport of a Service is reported', () => {
  const cluster = settled({
    shards: 3,
    targets: [{ name: 'media', service: { name: 'media', port: 'sip' } }],
    routes: [{ from: 'public', to: 'media', via: 'public' }],
  });
  const endpoint = {
    address: '10.0.1.1',
    portName: 'sip',
    port: 5060,
    transport: 'TCP' as const,
    ready: true,
  };
  const services = { 'default/media': { pending: false, endpoints: [endpoint] } };
  expect(finding(plan({ ...cluster.observed(), services }, cluster.nowMs))).toBe(
    'ReferencesMissing: Service default/media of target media needs TCP, which listener public does not have',
  );
});
