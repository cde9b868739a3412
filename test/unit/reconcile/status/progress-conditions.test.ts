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
