import { expect, test } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import { eventCounts, settled } from '../settled.ts';

/** The verdict of kstatus. */
function verdictOf({ generation, status }) {
  if (status.observedGeneration !== generation) return 'InProgress';
  const first = status.conditions.find(
    ({ status: value, type }) => value === 'True' && ['Reconciling', 'Stalled'].includes(type),
  );
  return { Reconciling: 'InProgress', Stalled: 'Failed' }[first?.type] ?? 'Current';
}

test('a rollout is in progress from its first status until the last old pod is gone', () => {
  const cluster = settled();
  const old = cluster.podNames.map((name) => cluster.pod(name));
  expect(verdictOf(cluster)).toBe('Current');
  cluster.change({ image: 'rehome:next' });
  const verdicts = new Set();
  cluster.settle(400, () => {
    if (old.some((pod) => cluster.pods.includes(pod))) verdicts.add(verdictOf(cluster));
  });
  expect([...verdicts, verdictOf(cluster)]).toEqual(['InProgress', 'Current']);
  expect(cluster.status.problems).toBeUndefined();
});

test('a rollout whose pod does not start fails, and is a problem until it is rolled back', () => {
  const cluster = settled({ image: 'rehome:good', rollout: { progressDeadline: '1m' } });
  cluster.breaks = { trouble: 'its image cannot be pulled' };
  cluster.change({ image: 'rehome:bad' });
  cluster.run(90);
  expect(verdictOf(cluster)).toBe('Failed');
  expect(cluster.status.conditions[0]).toMatchObject({ type: 'Healthy', status: 'False' });
  expect(cluster.status.conditions[0].message).toContain('its image cannot be pulled');
  cluster.breaks = undefined;
  cluster.change({ image: 'rehome:good' });
  cluster.settle(300);
  expect([verdictOf(cluster), cluster.status.problems]).toEqual(['Current', undefined]);
});

test('a rejected spec fails at once', () => {
  const cluster = settled();
  cluster.change({ shards: -1 });
  cluster.run(1);
  expect(verdictOf(cluster)).toBe('Failed');
});

function reporting(cluster, problem) {
  const observed = cluster.observed();
  const listed = {
    severity: 'critical',
    cost: 'Much.',
    action: 'Act.',
    since: '2027-01-01T00:00:00Z',
    ...problem,
  };
  for (const { report } of observed.pods) report.status = { ...report.status, problems: [listed] };
  const planned = plan(observed, cluster.nowMs);
  cluster.perform(planned);
  return planned.steps.map(({ type }) => type);
}

test('a problem of a kind that the operator does not know has one Event, and its counts wait', () => {
  const cluster = settled();
  eventCounts(cluster);
  reporting(cluster, { kind: 'OfLaterRelease', subject: '', what: '1 thing is wrong' });
  expect(cluster.status).toMatchObject({
    message: '1 thing is wrong',
    problems: [{ kind: 'OfLaterRelease', pods: ['edge-0', 'edge-1', 'edge-2'] }],
  });
  expect(reporting(cluster, { kind: 'OfLaterRelease', subject: '', what: '2 thing is wrong' })).toEqual([]);
  expect(eventCounts(cluster)).toEqual({ ProblemFound: 1 });
  expect(verdictOf(cluster)).toBe('Current');
});

test('the missing Secret of a CDR receiver keeps the spec from being applied', () => {
  const cluster = settled({ cdr: { http: { url: 'http://192.0.2.1/cdrs', secretName: 'cdr-token' } } });
  const { tokenFile } = cluster.pod('edge-0').state.settings.cdr.http;
  reporting(cluster, { kind: 'FileUnusable', subject: tokenFile, what: 'no such file' });
  const applied = cluster.status.conditions.find(({ type }) => type === 'Applied');
  expect(applied).toMatchObject({ status: 'False', message: expect.stringContaining('Secret cdr-token') });
  expect(verdictOf(cluster)).toBe('InProgress');
});

test.each([
  ['violates PodSecurity "baseline:latest": hostPort', 'pod-security.kubernetes.io/enforce'],
  ['failed quota: limits: must specify limits.cpu for: proxy', 'that the ResourceQuota asks for'],
  ['exceeded quota: pods, requested: pods=1', 'raise the ResourceQuota'],
  ['Invalid value: "250m": must be less than or equal to cpu limit of 200m', 'fit the LimitRange'],
  ['no PriorityClass with name gold was found', 'create what it refers to'],
])('a lasting refusal "%s" fails a cluster that lacks a pod or rolls out, with its remedy', (why, remedy) => {
  for (const disturb of [(cluster) => cluster.kill('edge-0'), (cluster) => cluster.change({ image: 'b' })]) {
    const cluster = settled({ shards: 3 });
    disturb(cluster);
    const statusWith = (refusal) =>
      plan({ ...cluster.observed(), rejectedPods: [refusal] }, cluster.nowMs).steps.find(
        ({ type }) => type === 'clusterStatus',
      ).status;
    expect(verdictOf({ ...cluster, status: statusWith({ name: 'edge-3', why }) })).toBe('InProgress');
    const { conditions, problems } = statusWith({ name: 'edge-3', why, isLasting: true });
    expect(conditions.find(({ type }) => type === 'Stalled')).toMatchObject({
      status: 'True',
      reason: 'PodsRejected',
      message: expect.stringContaining(remedy),
    });
    expect(problems.map(({ action }) => action).join()).not.toContain('Wait');
  }
});
