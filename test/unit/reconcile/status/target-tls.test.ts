import { expect, test } from '@jest/globals';
import type { TlsFailure } from '../../../../src/schema/reports/pod-report.ts';
import { PROBLEM_KINDS } from '../../../../src/schema/reports/problem-kinds.ts';
import type { Observed } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import { settled } from '../settled.ts';

const cluster = settled({ targets: [{ name: 'carrier', addresses: ['192.0.2.9;transport=tls'] }] });

function conditionFor(observed: Observed): object | undefined {
  const { steps } = plan(observed, cluster.nowMs);
  const [status = cluster.status] = steps.flatMap((step) =>
    step.type === 'clusterStatus' ? [step.status] : [],
  );
  return status?.conditions.find(({ type }) => type === 'TlsReady');
}

function reporting(tlsFailures: TlsFailure[]): Observed {
  const observed = cluster.observed();
  const problems = tlsFailures.map(({ address, target, why }) => ({
    ...PROBLEM_KINDS.TlsFailing,
    kind: 'TlsFailing',
    subject: `${target} ${address}`,
    what: why,
    since: '',
  }));
  const pods = observed.pods.map(({ report, ...pod }) => ({
    ...pod,
    report: report && { ...report, status: { ...report.status, problems } },
  }));
  return { ...observed, pods };
}

test('the condition TlsReady names a failed handshake once, and none with a target that is gone', () => {
  const failure = { target: 'carrier', address: '192.0.2.9:5061', why: 'its certificate has expired' };
  expect(conditionFor(reporting([failure]))).toMatchObject({
    status: 'False',
    message: 'its certificate has expired',
  });
  expect(conditionFor(reporting([{ ...failure, target: 'former' }]))).toMatchObject({ status: 'True' });
});

test('the condition TlsReady names a target of the spec in force that is reached in plain text', () => {
  const routes = [{ from: 'public', to: 'carrier', via: 'public' }];
  const observed = settled({ targets: [{ name: 'carrier', addresses: ['192.0.2.9'] }], routes }).observed();
  const { spec } = observed.cluster;
  if (spec === undefined) throw new Error('the spec is invalid');
  const plain = { ...spec, targets: spec.targets.map((target) => ({ ...target, tls: {} })) };
  expect(conditionFor({ ...observed, cluster: { ...observed.cluster, spec: plain } })).toMatchObject({
    status: 'False',
    reason: 'TlsUnused',
  });
});

test('the condition TlsReady does not exist without a target with TLS', () => {
  expect(settled().status?.conditions.map(({ type }) => type)).not.toContain('TlsReady');
});
