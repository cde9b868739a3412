import { describe, expect, test } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import { isBroken } from '../../../../src/reconcile/pods/rollout-trial.ts';
import { conditionIn } from '../../../../src/reconcile/status/status.ts';
import { checkPlan } from '../invariants.ts';
import { eventCounts, settled } from '../settled.ts';

const PROBLEM = {
  kind: 'FileUnusable',
  severity: 'critical',
  subject: '/etc/rehome/credentials/b',
  what: 'no such file',
  cost: '',
  action: '',
  since: '2027-01-01T00:00:00Z',
};

test.each([
  [1_000, true],
  [60_000, false],
])(
  'with suspectAfter %d ms, a pod that is unready 90 s after its start counts as broken: %s',
  (suspectAfterMs, expected) => {
    const pod = { ready: false, node: 'n1', startedAtMs: 0, object: { readySinceMs: 0 } };
    const world = {
      spec: { failover: { suspectAfterMs } },
      clock: { hasReached: (atMs) => atMs <= 90_000 },
      observed: { cluster: {} },
    };
    expect(isBroken(pod, world)).toBe(expected);
  },
);

describe.each([1, 0])('a rollout with maxSurge %i', (maxSurge) => {
  let cluster;
  let old;
  const condition = (type) => conditionIn(cluster.status.conditions, type);
  const newPods = () => cluster.pods.filter((pod) => !old.includes(pod));
  const working = () => old.filter((pod) => cluster.pods.includes(pod) && pod.ready);

  function begin(image = 'rehome:1') {
    cluster = settled({ image, rollout: { maxSurge } });
    old = [...cluster.pods];
    eventCounts(cluster);
    cluster.change({ image: 'rehome:2' });
  }

  /** Each new pod lists the problem once it has been ready for 7 s. */
  function runWith(problem, seconds) {
    cluster.run(seconds, (_, planned) => {
      checkPlan(cluster, planned);
      for (const pod of newPods())
        if (pod.ready && cluster.nowMs - pod.readySinceMs >= 7000) pod.problems = [problem];
    });
  }

  function halt() {
    begin();
    runWith(PROBLEM, 50);
  }

  test('halts at its first pod if that has a new critical problem, and goes on when it is fixed', () => {
    halt();
    expect([working().length, newPods().length]).toEqual([2 + maxSurge, 1]);
    expect(condition('UpToDate').reason).toBe('RolloutHalted');
    expect(cluster.status.message).toMatch(/halted, because edge-\d has a new problem: no such file/);
    expect(condition('Stalled').status).toBe('False');
    expect(eventCounts(cluster)).toMatchObject({ RolloutHalted: 1 });
    newPods()[0].problems = [];
    cluster.settle(300, checkPlan);
    expect([working(), condition('UpToDate').status, cluster.status.rollout]).toEqual([
      [],
      'True',
      undefined,
    ]);
  });

  test.each([
    [{ brakeState: 'Trying', why: 'any words' }, 'False'],
    [{ brakeState: 'Holding', why: 'any words' }, 'True'],
  ])('deletes no pod and drains no second one while the first reports %j', (brake, stalled) => {
    begin();
    for (const pod of old) pod.brake = brake;
    cluster.run(70, (_, planned) => checkPlan(cluster, planned));
    expect([working().length, old.every((pod) => cluster.pods.includes(pod))]).toEqual([2, true]);
    expect(condition('Stalled').status).toBe(stalled);
    for (const pod of old) pod.brake = undefined;
    cluster.settle(300, checkPlan);
    expect([working(), condition('Stalled').status]).toEqual([[], 'False']);
  });

  test('that is halted can be rolled back without touching a working pod', () => {
    halt();
    const [before, [faulty]] = [working(), newPods()];
    before[0].problems = [{ ...PROBLEM, kind: 'TargetFailing' }];
    cluster.change({ image: 'rehome:1' });
    cluster.settle(300, checkPlan);
    expect(cluster.pods).not.toContain(faulty);
    expect([working().length, condition('UpToDate').status]).toEqual([before.length, 'True']);
  });

  test('that is halted replaces only the faulty pod for another change with the same problem', () => {
    halt();
    const [faulty] = newPods();
    cluster.change({ image: 'rehome:3' });
    runWith(PROBLEM, 70);
    expect(cluster.pods).not.toContain(faulty);
    expect([working().length, condition('UpToDate').reason]).toEqual([2 + maxSurge, 'RolloutHalted']);
  });

  test.each([
    ['keeps', 20, true],
    ['gives up', 90, false],
  ])('that is halted %s an old pod that is unready for %i s', (_, seconds, isKept) => {
    halt();
    const [pod] = working();
    pod.sick = true;
    runWith(PROBLEM, seconds);
    pod.sick = false;
    runWith(PROBLEM, 5);
    expect(working().includes(pod)).toBe(isKept);
  });

  test.each([true, false])(
    'stays halted under a new operator that has some reports (of new pods: %s)',
    (ofNew) => {
      halt();
      const observed = cluster.observed();
      for (const pod of observed.pods)
        if (pod.report.status.problems.length > 0 !== ofNew) pod.report = undefined;
      const { status } = plan(observed, cluster.nowMs).steps.find(({ type }) => type === 'clusterStatus');
      expect(status.pods.filter(({ cause }) => cause !== undefined)).toEqual([]);
    },
  );

  test('is halted by a missing voter only if all pods are there', () => {
    const problem = { ...PROBLEM, kind: 'NoFailover', subject: '' };
    halt();
    cluster.scheduler.full = ['n1', 'n2', 'n3'];
    newPods()[0].problems = [problem];
    cluster.run(1);
    expect(cluster.status.rollout.halted).toBe(true);
    cluster.kill(working()[0].metadata.name);
    cluster.run(1);
    expect(cluster.status.rollout.halted).toBeUndefined();
  });

  test('is not halted by a warning', () => {
    begin();
    runWith({ ...PROBLEM, kind: 'ServerDown', severity: 'warning' }, 100);
    expect(condition('UpToDate').status).toBe('True');
  });

  test.each(['warning', 'note'])(
    'is halted by a new broken path, even if the old pods make it a %s',
    (severity) => {
      begin();
      runWith({ ...PROBLEM, kind: 'PathBroken', severity }, 50);
      expect([newPods().length, condition('UpToDate').reason]).toEqual([1, 'RolloutHalted']);
    },
  );

  test('is not halted by a broken path that an old pod has had as a note', () => {
    const note = { ...PROBLEM, kind: 'PathBroken', severity: 'note' };
    begin();
    old[0].problems = [note];
    runWith(note, 100);
    expect(condition('UpToDate').status).toBe('True');
  });

  test('is not halted by a problem that has moved from an old pod to a new one', () => {
    begin();
    old[0].problems = [PROBLEM];
    cluster.run(2);
    old[0].problems = [];
    runWith(PROBLEM, 100);
    expect(condition('UpToDate').status).toBe('True');
  });

  test('is not halted by a problem that the old pods get, too', () => {
    halt();
    for (const pod of old) pod.problems = [{ ...PROBLEM, what: 'in other words' }];
    runWith(PROBLEM, 100);
    expect(condition('UpToDate').status).toBe('True');
  });
});
