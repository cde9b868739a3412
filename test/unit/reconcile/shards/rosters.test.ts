import { describe, expect, it, test } from '@jest/globals';
import { podNameOf } from '../../../../src/schema/base/member-id.ts';
import type { RosterMember } from '../../../../src/schema/resources/sip-cluster.ts';
import type { Observed } from '../../../../src/reconcile/views/observed.ts';
import { plan } from '../../../../src/reconcile/plan.ts';
import type { PodView } from '../../../../src/reconcile/views/pod-view.ts';
import { targetMembers } from '../../../../src/reconcile/shards/rosters.ts';
import type { World } from '../../../../src/reconcile/views/world.ts';
import { checkPlan } from '../invariants.ts';
import { members, settled } from '../settled.ts';

const member = (pod: string): RosterMember => ({ pod, role: 'proxy', mesh: `${pod}:7946` });

const podView = (name: string, settling?: boolean): PodView =>
  ({
    name,
    member: name,
    mesh: `${name}:7946`,
    joined: true,
    dead: false,
    reachable: true,
    report: { settling, status: {} },
  }) as PodView;

/** The desired roster of three pods, one of which has this state. */
function target(present: readonly string[], pods: readonly PodView[]): string[] {
  const world = { observed: {}, pods, shards: [], spec: { replicas: 3 } } as unknown as World;
  return targetMembers(world, new Map(), present.map(member)).map(({ pod }) => pod);
}

describe('the roster', () => {
  it('of a single pod has one member', () => {
    expect(members(settled({ replicas: 1 }))).toEqual(['edge-0']);
  });

  it('includes the operator only while there are two pods', () => {
    const cluster = settled({ replicas: 2 });
    expect(members(cluster)).toEqual(['edge-0', 'edge-1', 'operator.cluster-uid']);
    cluster.change({ replicas: 3 });
    cluster.settle(300, checkPlan);
    expect(members(cluster)).toEqual(['edge-0', 'edge-1', 'edge-2']);
  });

  it('changes by one voter at a time when the cluster is scaled', () => {
    const cluster = settled({ replicas: 1 });
    for (const replicas of [2, 3, 5, 2, 1]) {
      cluster.change({ replicas });
      cluster.settle(400, checkPlan);
      expect(cluster.podNames).toHaveLength(replicas);
      expect(members(cluster)).toHaveLength(replicas === 2 ? 3 : replicas);
    }
    expect(cluster.status?.roster?.resets).toBe(0);
  });

  it('gets the new pod before it loses the dead one', () => {
    const cluster = settled();
    cluster.kill('edge-1');
    const sizes = new Set<number>();
    cluster.settle(300, (world, planned) => {
      checkPlan(world, planned);
      sizes.add(world.status?.roster?.members.length ?? 0);
    });
    expect([...sizes].sort()).toEqual([3, 4]);
    expect(members(cluster)).toEqual(['edge-0', 'edge-1', 'edge-2']);
  });
});

describe('the annotation new-roster', () => {
  it('resets the roster once', () => {
    const cluster = settled();
    cluster.annotations['sip.rehome.dev/new-roster'] = 'two of three are gone';
    cluster.settle(300, checkPlan);
    expect(cluster.status?.roster).toMatchObject({ resets: 1, handledRequest: 'two of three are gone' });
    expect(cluster.plan().steps).toEqual([]);
  });

  it('leaves out pods that do not answer, until they answer again', () => {
    const cluster = settled();
    const silent = ['edge-1', 'edge-2'];
    const see = (): Observed => {
      const observed = cluster.observed();
      const pods = observed.pods.map((pod) =>
        silent.includes(pod.metadata.name)
          ? { ...pod, ready: false, unreachableSinceMs: cluster.nowMs - 1000 }
          : pod,
      );
      return { ...observed, pods };
    };
    cluster.annotations['sip.rehome.dev/new-roster'] = 'two of three hang';
    for (let round = 0; round < 30; round++) {
      cluster.perform(plan(see(), cluster.nowMs));
      cluster.tick();
    }
    const { resets, members } = cluster.status?.roster ?? {};
    expect(resets).toBe(1);
    expect(members?.map(({ pod }) => podNameOf(pod))).toEqual(['edge-0']);
  });
});

test('a new pod replaces a dead one in the roster as soon as it can vote', () => {
  const others = [podView('a'), podView('b')];
  expect(target(['a', 'b', 'dead'], [...others, podView('c', true)])).toEqual(['a', 'b', 'dead']);
  expect(target(['a', 'b', 'dead'], [...others, podView('c')])).toEqual(['a', 'b', 'c']);
});

test('a voter stays in the roster when its process restarts', () => {
  const pods = [podView('a', true), podView('b'), podView('c')];
  expect(target(['a', 'b', 'c'], pods)).toEqual(['a', 'b', 'c']);
});

describe('the place of an evicted pod', () => {
  const protection = ({ status }) => status.conditions.find(({ type }) => type === 'Protected');

  function rostersIn(cluster, seconds: number): string[] {
    const rosters = new Set<string>();
    cluster.run(seconds, (_, planned) => {
      checkPlan(cluster, planned);
      rosters.add(members(cluster).join());
    });
    return [...rosters];
  }

  it('goes to the operator while its successor has no node, and the cluster is not Protected until then', () => {
    const cluster = settled({ hostNetwork: true });
    cluster.node('n1').unschedulable = true;
    cluster.delete('edge-0');
    expect(rostersIn(cluster, 15)).toEqual([
      'edge-0,edge-1,edge-2',
      'edge-1,edge-2',
      'edge-1,edge-2,operator.cluster-uid',
    ]);
    expect(protection(cluster)).toMatchObject({ status: 'False', reason: 'VotersMissing' });
    expect(cluster.status.problems.map(({ kind }) => kind)).toEqual(['VotersMissing', 'AddressVacant']);
    cluster.node('n1').unschedulable = false;
    expect(rostersIn(cluster, 15).slice(1)).toEqual([
      'edge-1,edge-2,edge-3,operator.cluster-uid',
      'edge-1,edge-2,edge-3',
    ]);
    expect([protection(cluster).status, cluster.status.problems]).toEqual(['True', undefined]);
  });

  it('goes straight to a successor that starts at once', () => {
    const cluster = settled();
    cluster.kill('edge-0');
    expect(rostersIn(cluster, 15).join()).not.toContain('operator');
  });

  it('is kept by a pod whose node is only cut off', () => {
    const cluster = settled({ hostNetwork: true });
    cluster.cutOff('edge-0');
    expect(rostersIn(cluster, 30)).toEqual(['edge-0,edge-1,edge-2']);
    expect(protection(cluster).status).toBe('False');
  });
});
