import { beforeEach, expect, test } from '@jest/globals';
import type { Observed } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import { conditionIn } from '../../../../src/reconcile/status/status.ts';
import { settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

const NOTE = 'all pods restarted; 15 calls were restored from disk';

let cluster: SimulatedCluster;

beforeEach(() => {
  cluster = settled({ shards: 3 });
  for (const shard of cluster.ownership.values()) shard.dialogs = 5;
  cluster.run(12);
});

function crash(...names: string[]): void {
  for (const name of names)
    Object.assign(cluster.pod(name), { boot: `${name}-${cluster.nowMs}`, startsIn: 5, takeovers: [] });
}

/** All processes are back, and each has claimed its former shard. */
function comeBack(change: object = {}): void {
  for (const pod of cluster.pods) pod.startsIn = 0;
  for (const [shard, state] of cluster.ownership)
    cluster.pod(state.owner.split('.')[0]).takeovers.push({
      shard,
      epoch: ++state.epoch,
      claim: 'vacant',
      from: '',
      why: 'no owner is known',
      startedAtMs: cluster.nowMs,
      dialogs: state.dialogs,
      rehomed: 0,
      kept: 0,
      lost: 0,
      restored: true,
      durationMs: 100,
      ...change,
    });
}

function notes(reason: string): string[] {
  return cluster.events.filter(({ eventReason }) => eventReason === reason).map(({ note }) => note);
}

const available = (): unknown => conditionIn(cluster.status?.conditions, 'Available')?.status;

test.each([
  ['watches', 3],
  ['is down, too', 0],
])('each restart of all pods leaves one Event and none for its shards, if the operator %s', (_, rounds) => {
  for (const claim of ['vacant', 'dead']) {
    crash(...cluster.podNames);
    cluster.run(rounds);
    comeBack({ claim });
    cluster.settle();
  }
  expect(notes('AllPodsRestarted')).toEqual([NOTE, NOTE]);
  expect([...notes('FailoverRecorded'), ...notes('CallsLost')]).toEqual([]);
  expect(cluster.shard('edge-00').status?.lastMove?.cause).toBe('PodRestarted');
});

test('the Event of a restart waits until the last pod has counted its calls', () => {
  crash(...cluster.podNames);
  comeBack({ dialogs: 1, durationMs: undefined });
  for (const { takeovers } of cluster.pods) {
    cluster.run(2);
    Object.assign(takeovers[0], { dialogs: 5, durationMs: 100 });
  }
  cluster.settle();
  expect(notes('AllPodsRestarted')).toEqual([NOTE]);
});

test('a restart of pods that had saved nothing is reported with its loss', () => {
  crash(...cluster.podNames);
  for (const shard of cluster.ownership.values()) shard.dialogs = 0;
  comeBack({ restored: undefined });
  cluster.settle();
  expect([cluster.status?.lastRestart?.restoredCalls, cluster.status?.callsLost?.total]).toEqual([0, 15]);
});

test('pods that restart one after the other while no operator runs are no restart of all', () => {
  for (const name of cluster.podNames) {
    crash(name);
    for (let second = 0; second < 10; second++) cluster.tick();
  }
  cluster.settle();
  expect(notes('AllPodsRestarted')).toEqual([]);
  expect(notes('FailoverRecorded')).toHaveLength(3);
});

test('calls that come from disk while one pod lives on are no restart of all', () => {
  crash('edge-0', 'edge-1');
  comeBack();
  cluster.settle();
  expect(notes('AllPodsRestarted')).toEqual([]);
});

test.each([{}, { dialogs: 0, durationMs: undefined }])(
  'the status keeps its count of calls until new owners have counted, after the takeover %j',
  (takeover) => {
    crash(...cluster.podNames);
    cluster.run(3);
    expect(cluster.status?.dialogs).toBe(15);
    comeBack(takeover);
    const observed: Observed = cluster.observed();
    const dialogs = { 'edge-00': 0, 'edge-01': 0, 'edge-02': 0 };
    for (const { report } of observed.pods) Object.assign(report ?? {}, { dialogs });
    cluster.perform(plan(observed, cluster.nowMs));
    expect(cluster.status?.dialogs).toBe(15);
  },
);

test('the condition Available tells a total outage from a partial one, which have the same phase', () => {
  crash('edge-0');
  cluster.run(2);
  expect([cluster.status?.phase, available()]).toEqual(['Degraded', 'True']);
  crash(...cluster.podNames);
  cluster.run(1);
  expect(available()).toBe('Unknown');
  cluster.run(1);
  expect([cluster.status?.phase, available()]).toEqual(['Degraded', 'False']);
  expect(cluster.status?.message).toMatch(/^no pod accepts new calls; /);
});
