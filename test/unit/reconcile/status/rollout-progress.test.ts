import { expect, test } from '@jest/globals';
import { conditionIn } from '../../../../src/reconcile/status/status.ts';
import { ANNOTATIONS } from '../../../../src/schema/resources/annotations.ts';
import { eventCounts, settled } from '../settled.ts';

function stuck(rollout) {
  const cluster = settled({ rollout });
  cluster.breaks = { trouble: 'its image cannot be pulled' };
  cluster.change({ image: 'rehome:2' });
  cluster.run(3);
  return cluster;
}

function isStalledAfter(cluster, seconds) {
  cluster.nowMs += seconds * 1000;
  cluster.run(1);
  return conditionIn(cluster.status.conditions, 'Stalled').status === 'True';
}

test.each([
  [{}, 600],
  [{ progressDeadline: '2m' }, 120],
])('a rollout with %j is stalled after %i s without progress', (rollout, seconds) => {
  const cluster = stuck(rollout);
  expect(isStalledAfter(cluster, seconds - 10)).toBe(false);
  expect(cluster.plan().againAtMs).toBe(Date.parse(cluster.status.rollout.progressedAt) + seconds * 1000);
  expect(isStalledAfter(cluster, 10)).toBe(true);
});

test('neither slow drains nor a hiccup of a new pod stall a rollout that takes longer than its deadline', () => {
  const cluster = settled({ rollout: { progressDeadline: '30s' } });
  cluster.shutdownTicks = 70;
  cluster.change({ image: 'rehome:2' });
  cluster.run(75);
  cluster.pod('edge-3').sick = true;
  cluster.run(3);
  cluster.pod('edge-3').sick = false;
  cluster.run(220);
  const events = eventCounts(cluster);
  expect([events.RolloutStuck, events.RolloutFinished]).toEqual([undefined, 1]);
});

test('a new pod that keeps becoming ready and unready is no progress', () => {
  const cluster = settled({ rollout: { progressDeadline: '30s' } });
  cluster.change({ image: 'rehome:2' });
  for (let turn = 0; turn < 14; turn++) {
    cluster.run(4);
    cluster.pod('edge-3').sick = turn % 2 === 0;
  }
  expect(isStalledAfter(cluster, 0)).toBe(true);
});

test('a change of the spec gets the whole deadline', () => {
  const cluster = stuck({});
  expect(isStalledAfter(cluster, 600)).toBe(true);
  cluster.change({ image: 'rehome:3' });
  expect(isStalledAfter(cluster, 0)).toBe(false);
});

test('the time in which the operator is paused does not count', () => {
  const cluster = stuck({});
  cluster.annotations[ANNOTATIONS.paused.key] = 'incident';
  expect(isStalledAfter(cluster, 900)).toBe(false);
  cluster.annotations = {};
  expect([isStalledAfter(cluster, 900), isStalledAfter(cluster, 600)]).toEqual([false, true]);
});

test('a spec is not applied while a pod lacks one of its mounts', () => {
  const cluster = stuck({});
  cluster.pod('edge-1').missingMounts = ['/etc/rehome/credentials/b'];
  cluster.run(1);
  expect(conditionIn(cluster.status.conditions, 'Applied')).toMatchObject({
    status: 'False',
    message: 'these pods take settings only when they are replaced: edge-1',
  });
});
