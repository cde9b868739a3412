import { describe, expect, test } from '@jest/globals';
import { drain, drainInTurn } from '../node-drains.ts';
import { settled } from '../settled.ts';
import { memberOf } from '../sim-pod.ts';

const HELD = { brakeState: 'Holding', why: 'calls stay at their pod, because target pbx drops calls' };

const statusOf = (cluster, name) => cluster.status.pods.find((each) => each.name === name);
const waitsIn = (cluster) => cluster.status.problems?.filter(({ kind }) => kind === 'DrainWaiting') ?? [];
const annotate = (pod, key) => (pod.metadata.annotations[`sip.rehome.dev/${key}`] = 'true');

function withCalls(written = {}) {
  const cluster = settled(written);
  for (const shard of cluster.ownership.values()) shard.dialogs = 5;
  return cluster;
}

describe('if a carrier admits only the present pods,', () => {
  function admittingOnly(cluster, names = cluster.podNames) {
    const admitted = names.map((name) => cluster.pod(name));
    const missedBy = () => cluster.pods.filter((pod) => !admitted.includes(pod)).map(memberOf);
    for (const pod of admitted) pod.scarceTargets = () => [{ target: 'carrier', missedBy: missedBy() }];
    return () => admitted.push(...cluster.pods);
  }

  test('the last of them outlasts every deadline, and leaves when the carrier admits another pod', () => {
    const cluster = withCalls({ drain: { callWait: '10s' } });
    const repair = admittingOnly(cluster);
    expect(drainInTurn(cluster, { limitTicks: 40 }).drained).toEqual([true, true, false]);
    cluster.node('n3').unschedulable = true;
    cluster.run(20);
    expect(statusOf(cluster, 'edge-2')).toMatchObject({ phase: 'Ready', waitsFor: 'OnlyPath' });
    expect(waitsIn(cluster)).toMatchObject([
      {
        subject: 'edge-2',
        what: 'node n3 is cordoned, but edge-2 may not leave yet (OnlyPath): no pod that stays reaches target carrier',
        action: expect.stringContaining('Allow the addresses'),
      },
    ]);
    repair();
    expect(drain(cluster, ['n3']).empty).toBe(true);
  });

  test('the last of them is not evicted without a cordon, and does not hold up the drain of a later node', () => {
    const cluster = withCalls();
    admittingOnly(cluster, ['edge-0']);
    cluster.run(1);
    expect(drain(cluster, ['n1'], { cordons: false, limitTicks: 5 }).empty).toBe(false);
    cluster.node('n1').unschedulable = true;
    expect(drain(cluster, ['n2']).empty).toBe(true);
  });

  test('the last of them is protected against a moment of unreadiness while another node is drained, too', () => {
    const cluster = withCalls();
    admittingOnly(cluster, ['edge-0']);
    for (const node of ['n1', 'n2']) cluster.node(node).unschedulable = true;
    const policies = new Set();
    for (let tick = 0; tick < 15; tick++) {
      cluster.run(1);
      policies.add(cluster.budget.unhealthyPodEvictionPolicy);
    }
    expect([...policies]).toEqual(['IfHealthyBudget']);
    expect(cluster.pods.filter(({ node }) => node === 'n2')).toEqual([]);
  });

  test.each([
    ['a rollout', { image: 'next' }],
    ['a rollout in place', { image: 'next', rollout: { maxSurge: 0 } }],
    ['a scale-in', { replicas: 1 }],
  ])('%s removes all pods but the last of them', (_, change) => {
    const cluster = settled();
    const [first, second, last] = cluster.pods;
    admittingOnly(cluster, ['edge-2']);
    cluster.change(change);
    cluster.run(70);
    expect([first, second, last].map((pod) => cluster.pods.includes(pod) && pod.ready)).toEqual([
      false,
      false,
      true,
    ]);
  });

  test('the last of them is not evicted while it is unready for a moment', () => {
    const cluster = withCalls();
    const pod = cluster.pod('edge-0');
    admittingOnly(cluster, ['edge-0']);
    cluster.node('n1').unschedulable = true;
    cluster.run(1);
    pod.sick = true;
    cluster.tick();
    expect(drain(cluster, ['n1'], { limitTicks: 20 }).mostGoing).toBe(0);
  });

  test('the cordon of the last of them begins only by force', () => {
    const cluster = withCalls();
    const pod = cluster.pod('edge-0');
    admittingOnly(cluster, ['edge-0']);
    annotate(pod, 'cordon');
    cluster.run(3);
    expect([pod.ready, statusOf(cluster, 'edge-0').waitsFor]).toEqual([true, 'OnlyPath']);
    annotate(pod, 'force-moves');
    cluster.run(5);
    expect([pod.ready, cluster.owned()['edge-0'], waitsIn(cluster)]).toEqual([false, [], []]);
  });
});

describe('the pod that has registered at a carrier', () => {
  /** Without a shard, the pod reports this state of the handover. */
  function holding(cluster, handover) {
    const pod = cluster.pod('edge-0');
    const state = { handover };
    Object.defineProperty(pod, 'targetRegistrations', {
      get: () => {
        const own = { target: 'carrier', registered: true, why: '' };
        if (cluster.owned()['edge-0'].length > 0) return [own];
        return state.handover ? [{ ...own, ...state }] : [];
      },
    });
    return state;
  }

  test('holds up no eviction while it is in service', () => {
    const cluster = withCalls();
    holding(cluster, undefined);
    cluster.run(1);
    expect([waitsIn(cluster), drain(cluster, ['n1'], { cordons: false }).empty]).toEqual([[], true]);
  });

  test.each([
    ['Pending', 'CallsMoving', 0],
    ['Failed', 'OnlyPath', 1],
  ])(
    'stays without its calls while the handover is %s, and leaves after that',
    (handover, reason, problems) => {
      const cluster = withCalls({ drain: { callWait: '10s' } });
      const state = holding(cluster, handover);
      cluster.node('n1').unschedulable = true;
      cluster.run(1);
      expect(drain(cluster, ['n1'], { limitTicks: 40 }).empty).toBe(false);
      expect([cluster.owned()['edge-0'], statusOf(cluster, 'edge-0').waitsFor]).toEqual([[], reason]);
      expect(waitsIn(cluster)).toHaveLength(problems);
      state.handover = undefined;
      expect(drain(cluster, ['n1']).empty).toBe(true);
    },
  );
});

describe('a pod whose brake holds its calls', () => {
  test('is not evicted until drain.callWait is over, and then has to move them', () => {
    const cluster = withCalls({ drain: { callWait: '30s' } });
    const pod = cluster.pod('edge-0');
    pod.brake = HELD;
    cluster.node('n1').unschedulable = true;
    cluster.run(1);
    expect(drain(cluster, ['n1'], { limitTicks: 25 })).toMatchObject({ empty: false, mostGoing: 0 });
    expect([statusOf(cluster, 'edge-0').waitsFor, pod.state.forceMoves]).toEqual(['CallsHeld', undefined]);
    expect(waitsIn(cluster)[0].what).toContain('(CallsHeld)');
    expect(cluster.plan().againAtMs).toBeLessThanOrEqual(cluster.nowMs + 6000);
    expect([drain(cluster, ['n1'], { limitTicks: 15 }).empty, pod.state.forceMoves]).toEqual([true, true]);
  });

  test('in a rollout keeps them beyond that time, and gets all of it again when its node is drained', () => {
    const cluster = withCalls({ drain: { callWait: '10s' } });
    for (const pod of cluster.pods) pod.brake = HELD;
    cluster.change({ image: 'next' });
    cluster.run(45);
    const held = cluster.pods.find(({ ready }) => !ready);
    expect(held.state.forceMoves).toBeUndefined();
    cluster.node(held.node).unschedulable = true;
    cluster.run(1);
    drain(cluster, [held.node], { limitTicks: 7 });
    expect([held.metadata.deletionTimestamp, held.state.forceMoves]).toEqual([undefined, undefined]);
  });

  test.each([1, 0])(
    'in a rollout with maxSurge %i does not hold up the drain of another node',
    (maxSurge) => {
      const cluster = withCalls({ rollout: { maxSurge } });
      const held = cluster.pod('edge-2');
      cluster.scheduler.full = maxSurge === 0 ? ['n2'] : ['n1', 'n2'];
      held.brake = HELD;
      for (const name of cluster.owned()['edge-2']) cluster.ownership.get(name).dialogs = 1;
      cluster.change({ image: 'next' });
      cluster.run(25);
      expect(statusOf(cluster, 'edge-2').waitsFor).toBe('CallsHeld');
      expect(drain(cluster, ['n2'], { limitTicks: 30 })).toMatchObject({
        empty: true,
        fewestReady: 2 + maxSurge,
      });
      expect([held.metadata.deletionTimestamp, held.state.forceMoves]).toEqual([undefined, undefined]);
    },
  );
});

describe('the drain of a node', () => {
  test.each([false, true])('of a sound cluster lists no wait afterwards (no spare node: %s)', (apart) => {
    const cluster = withCalls();
    cluster.scheduler.apart = apart;
    expect(drainInTurn(cluster, { limitTicks: 25 })).toEqual({ drained: [true, true, true], fewestReady: 2 });
    cluster.settle();
    expect([waitsIn(cluster), cluster.budget]).toMatchObject([
      [],
      { minAvailable: 2, unhealthyPodEvictionPolicy: 'AlwaysAllow' },
    ]);
  });

  test('waits for a successor that never becomes ready, however old that is', () => {
    const cluster = withCalls();
    cluster.onCreate = (pod) => (pod.sick = true);
    expect(drainInTurn(cluster, { limitTicks: 70 }).fewestReady).toBe(2);
    cluster.node('n2').unschedulable = true;
    cluster.run(1);
    expect(statusOf(cluster, 'edge-1').waitsFor).toBe('PodsNotReady');
  });

  test('in another order than that of the cordons is a problem that names the first pod', () => {
    const cluster = withCalls();
    for (const node of cluster.nodes) node.unschedulable = true;
    cluster.run(10);
    expect(waitsIn(cluster).find(({ subject }) => subject === 'edge-2').what).toMatch(
      /\(AnotherPodFirst\): edge-0 is drained first and is waiting for its eviction/,
    );
  });

  test('does not wait for a deadline if all nodes are cordoned', () => {
    const cluster = withCalls();
    for (const node of cluster.nodes) node.unschedulable = true;
    cluster.run(1);
    expect(drain(cluster, ['n1'], { limitTicks: 12 }).empty).toBe(true);
  });

  test('keeps a single pod in service until its successor is ready', () => {
    const cluster = withCalls({ replicas: 1 });
    expect(drain(cluster, ['n1'])).toMatchObject({ empty: true, fewestReady: 1 });
  });

  test('leaves a single pod alone that can get no successor', () => {
    const cluster = withCalls({ replicas: 1, rollout: { maxSurge: 0 } });
    expect(drain(cluster, ['n1'], { limitTicks: 10 })).toMatchObject({ empty: false, fewestReady: 1 });
    expect(statusOf(cluster, 'edge-0').waitsFor).toBe('LastPod');
  });

  test('is taken back if all other pods become unready', () => {
    const cluster = withCalls({ rollout: { maxSurge: 0 } });
    cluster.node('n1').unschedulable = true;
    cluster.run(6);
    for (const name of ['edge-1', 'edge-2']) cluster.pod(name).sick = true;
    cluster.run(3);
    expect(cluster.pod('edge-0').ready).toBe(true);
  });
});

test.each([
  [1, 'IfHealthyBudget'],
  [2, 'AlwaysAllow'],
])(
  'at rest, a cluster of %i pods has the policy %s, which holds while its operator is away',
  (replicas, policy) => {
    expect(settled({ replicas }).budget.unhealthyPodEvictionPolicy).toBe(policy);
  },
);

test('the last ready pod is not cordoned', () => {
  const cluster = settled();
  for (const pod of cluster.pods) annotate(pod, 'cordon');
  cluster.run(5);
  expect(cluster.status.pods.map(({ ready, waitsFor }) => ready && waitsFor)).toEqual([
    false,
    false,
    'LastPod',
  ]);
});

test('scale-in by two pods drains the second when the first is gone', () => {
  const cluster = settled({ replicas: 5 });
  const draining = new Set();
  cluster.change({ replicas: 3 });
  cluster.settle(300, ({ status }) =>
    draining.add(status.pods.filter(({ phase }) => phase === 'Draining').length),
  );
  expect([cluster.pods.length, Math.max(...draining)]).toEqual([3, 1]);
});
