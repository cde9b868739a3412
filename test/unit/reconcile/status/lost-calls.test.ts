import { describe, expect, it } from '@jest/globals';
import type { Observed } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import type { Step } from '../../../../src/reconcile/step.ts';
import { settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

/** Four shards with five calls each. */
function busy(): SimulatedCluster {
  const cluster = settled({ shards: 4 });
  fill(cluster);
  return cluster;
}

function fill(cluster: SimulatedCluster): void {
  for (const shard of cluster.ownership.values()) shard.dialogs = 5;
  cluster.run(12);
}

/** What differs from a faultless operator, by the second since the pods were killed. */
interface Faults {
  observe?: (observed: Observed, second: number) => Observed;
  fails?: (step: Step, second: number) => boolean;
}

function loseAllPods(
  cluster: SimulatedCluster,
  { observe = (each): Observed => each, fails }: Faults = {},
): void {
  for (const name of cluster.podNames) cluster.kill(name);
  for (let second = 0; second < 90; second++) {
    const planned = plan(observe(cluster.observed(), second), cluster.nowMs);
    cluster.perform({ ...planned, steps: planned.steps.filter((step) => fails?.(step, second) !== true) });
    cluster.tick();
  }
}

type Report = NonNullable<Observed['pods'][number]['report']>;

function withTakeovers(
  observed: Observed,
  change: (all: Report['takeovers']) => Report['takeovers'],
): Observed {
  const pods = observed.pods.map(({ report, ...pod }) => ({
    ...pod,
    report: report && { ...report, takeovers: change(report.takeovers) },
  }));
  return { ...observed, pods };
}

function reported({ events }: SimulatedCluster): number[] {
  return events
    .filter(({ eventReason, about }) => eventReason === 'CallsLost' && about.kind === 'SipCluster')
    .map(({ note }) => Number.parseInt(note, 10));
}

describe('calls of which no copy is left', () => {
  it('are reported in one Event of the cluster for each loss, and added up in its status', () => {
    const cluster = busy();
    loseAllPods(cluster);
    fill(cluster);
    loseAllPods(cluster);
    expect(reported(cluster)).toEqual([20, 20]);
    expect(cluster.status?.callsLost).toMatchObject({ total: 40, last: 20 });
  });

  it.each([
    [20, [20]],
    [70, [15, 5]],
  ])('wait a while for a shard whose takeover is reported after %i s', (lateS, expected) => {
    const cluster = busy();
    loseAllPods(cluster, {
      observe: (observed, second) =>
        withTakeovers(observed, (all) => all.filter(({ shard }) => shard !== 'edge-00' || second >= lateS)),
    });
    expect(reported(cluster)).toEqual(expected);
  });

  it.each(['clusterStatus', 'shardStatus'])('are counted once if steps of the type %s fail', (type) => {
    const cluster = busy();
    loseAllPods(cluster, { fails: (step, second) => step.type === type && second > 1 && second < 20 });
    expect(cluster.status?.callsLost?.total).toBe(20);
  });

  it('are counted by the last report of their owner, which is newer than the status', () => {
    const cluster = busy();
    loseAllPods(cluster, {
      observe: (observed, second) =>
        second > 0
          ? observed
          : { ...observed, shards: observed.shards.map((shard) => ({ ...shard, formerOwnerDialogs: 7 })) },
    });
    expect(reported(cluster)).toEqual([28]);
  });
});

describe('no loss is reported', () => {
  it('for shards that were restored from disk, even if their calls had just ended', () => {
    const cluster = busy();
    loseAllPods(cluster, {
      observe: (observed) =>
        withTakeovers(observed, (all) => all.map((each) => ({ ...each, restored: true }))),
    });
    expect(cluster.status).toMatchObject({ phase: 'Ready', roster: { resets: 1 } });
    expect(cluster.status?.callsLost).toBeUndefined();
  });

  it('for a cluster without calls', () => {
    const cluster = settled({ shards: 4 });
    loseAllPods(cluster);
    expect(reported(cluster)).toEqual([]);
  });
});
