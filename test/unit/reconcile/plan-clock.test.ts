import { expect, test } from '@jest/globals';
import { PlanClock } from '../../../src/reconcile/plan-clock.ts';
import { settled } from './settled.ts';

test('the clock notes the earliest deadline that is still ahead', () => {
  const clock = new PlanClock(100);
  const reached = [-Infinity, 100, 300, 200, Number.NaN, Infinity].map((ms) => clock.hasReached(ms));
  expect([reached, clock.nextDeadlineMs]).toEqual([[true, true, false, false, false, false], 200]);
});

test.each([
  ['a rollout without a spare node', (cluster) => cluster.change({ image: 'rehome:2' })],
  ['the loss of a node', (cluster) => cluster.cutOff('edge-0')],
  ['a pod that turns unready', (cluster) => (cluster.pod('edge-0').sick = true)],
])('in %s, a plan without steps gets none before the time that it names', (_, begin) => {
  const cluster = settled({ shards: 3, hostNetwork: true });
  begin(cluster);
  const early = [];
  cluster.run(70, (_cluster, { steps, againAtMs }) => {
    if (steps.length > 0) return;
    const { nowMs } = cluster;
    cluster.nowMs = Math.min(againAtMs - 1, nowMs + 3_600_000);
    early.push(cluster.plan().steps);
    cluster.nowMs = nowMs;
  });
  expect([early.length > 0, early.flat()]).toEqual([true, []]);
});
