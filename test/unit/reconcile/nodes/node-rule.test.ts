import { describe, expect, it } from '@jest/globals';
import { plan } from '../../../../src/reconcile/plan.ts';
import { checkPlan } from '../invariants.ts';
import { drain } from '../node-drains.ts';
import type { SimulatedCluster } from '../world.ts';
import { KNOWN, pass, podOn, remembered, servingNodes, withSpareNodes } from './known-nodes.ts';

const NOTHING = { created: 0, deleted: 0 };
const WITH_AND_WITHOUT_SURGE = [1, 0];

const vacancies = ({ status }: SimulatedCluster) =>
  (status?.problems ?? []).filter(({ kind }) => kind === 'AddressVacant').map(({ what }) => what);
const notes = ({ events }: SimulatedCluster, reason: string) =>
  events.filter(({ eventReason }) => eventReason === reason).map(({ note }) => note);
const upToDate = ({ status }: SimulatedCluster) => status?.conditions.find(({ type }) => type === 'UpToDate');

/** Leaves n1 without a pod, uncordoned, and without room for one. */
function fillFirstNode(cluster: SimulatedCluster): void {
  drain(cluster, ['n1']);
  pass(cluster, 60);
  cluster.scheduler.full = ['n1'];
  cluster.node('n1').unschedulable = false;
}

describe.each(WITH_AND_WITHOUT_SURGE)('a cluster on the addresses of its nodes (maxSurge %i)', (maxSurge) => {
  const start = (written = {}) => withSpareNodes({ rollout: { maxSurge }, ...written });

  it('leaves no node empty in a rollout, and is up to date only when it has given back what it borrowed', () => {
    const cluster = start();
    cluster.change({ image: 'rehome:next' });
    const emptyTicks = new Map(KNOWN.map((node) => [node, 0]));
    const borrowed = new Set();
    cluster.run(1);
    cluster.settle(300, (_, planned) => {
      checkPlan(cluster, planned);
      const nodes = cluster.pods.map(({ node }) => node);
      for (const node of nodes) if (!KNOWN.includes(node)) borrowed.add(node);
      for (const [node, ticks] of emptyTicks) emptyTicks.set(node, ticks + Number(!nodes.includes(node)));
      expect(servingNodes(cluster).length).toBeGreaterThanOrEqual(2 + maxSurge);
      expect(vacancies(cluster)).toEqual([]);
      expect(upToDate(cluster)?.status === 'False' || nodes.toSorted().join() === KNOWN.join()).toBe(true);
    });
    // The plan that sees the node empty creates its pod.
    expect([...emptyTicks.values()]).toEqual([1, 1, 1]);
    expect([borrowed.size, servingNodes(cluster), upToDate(cluster)?.status]).toEqual([
      maxSurge,
      KNOWN,
      'True',
    ]);
    expect([notes(cluster, 'NodeForgotten'), notes(cluster, 'NodeRemembered')]).toEqual([[], []]);
  });

  it.each(['delete', 'kill'] as const)(
    'has its nodes again after a %s of one pod, and of all pods',
    (act) => {
      const cluster = start();
      for (const nodes of [['n2'], KNOWN]) {
        for (const node of nodes) cluster[act](podOn(cluster, node));
        pass(cluster, 120);
        expect([servingNodes(cluster), cluster.pods.length]).toEqual([KNOWN, 3]);
      }
    },
  );

  it('keeps three pods while a node is drained, names its address, and returns after the uncordon', () => {
    const cluster = start();
    expect(drain(cluster, ['n2']).empty).toBe(true);
    pass(cluster, 60);
    expect(servingNodes(cluster)).toEqual(['n1', 'n3', 'n6']);
    expect(vacancies(cluster)).toEqual([
      expect.stringMatching(
        /^no pod answers at 10\.1\.0\.2 \(node n2\): the node is cordoned\. Pods answer at .*10\.1\.0\.6/,
      ),
    ]);
    expect(pass(cluster, 7200)).toEqual(NOTHING);
    cluster.node('n2').unschedulable = false;
    expect(pass(cluster, 60)).toEqual({ created: 1, deleted: 1 });
    expect([servingNodes(cluster), vacancies(cluster)]).toEqual([KNOWN, []]);
  });

  it('replaces the pod of a lost node, and returns when the node does', () => {
    const cluster = start();
    const lost = podOn(cluster, 'n3');
    cluster.cutOff(lost);
    pass(cluster, 60);
    expect(servingNodes(cluster)).toEqual(['n1', 'n2', 'n6']);
    expect(vacancies(cluster)).toEqual([
      expect.stringContaining('10.1.0.3 (node n3): the node is not ready'),
    ]);
    cluster.heal(lost);
    pass(cluster, 120);
    expect([servingNodes(cluster), cluster.pods.length]).toEqual([KNOWN, 3]);
  });

  it('removes the nodes that came last in a scale-in, even if their pods have the most calls', () => {
    const cluster = start();
    for (const replicas of [4, 5]) {
      cluster.change({ replicas });
      pass(cluster, 60);
    }
    expect(remembered(cluster)).toEqual([...KNOWN, 'n6', 'n5']);
    const owned = cluster.owned();
    for (const node of ['n5', 'n6'])
      for (const shard of owned[podOn(cluster, node)]) cluster.ownership.get(shard).dialogs = 99;
    for (const nodes of [[...KNOWN, 'n6'], KNOWN]) {
      cluster.change({ replicas: nodes.length });
      pass(cluster, 60);
      expect(servingNodes(cluster)).toEqual(nodes);
    }
    expect(notes(cluster, 'NodeRemembered')).toHaveLength(2);
    expect(notes(cluster, 'NodeForgotten').map((note) => note.split(';')[0])).toEqual([
      'peers must stop sending to 10.1.0.5 (node n5)',
      'peers must stop sending to 10.1.0.6 (node n6)',
    ]);
  });

  it('lets an autoscaler remove a node, and remembers the new one instead', () => {
    const cluster = start();
    cluster.node('n1').taints = ['ToBeDeletedByClusterAutoscaler'];
    cluster.delete(podOn(cluster, 'n1'));
    expect(pass(cluster, 600).created).toBe(1);
    cluster.removeNode('n1');
    expect(pass(cluster, 7200)).toEqual(NOTHING);
    expect([remembered(cluster), vacancies(cluster)]).toEqual([['n2', 'n3', 'n6'], []]);
    expect(notes(cluster, 'NodeForgotten')).toEqual([expect.stringContaining('stop sending to 10.1.0.1 ')]);
  });

  it('forgets a node that the spec no longer allows, and keeps the others', () => {
    const cluster = start();
    for (const node of cluster.nodes.slice(1)) node.metadata.labels.pool = 'sip';
    cluster.change({ nodeSelector: { pool: 'sip' } });
    pass(cluster, 300);
    expect([remembered(cluster), servingNodes(cluster)]).toEqual([
      ['n2', 'n3', 'n6'],
      ['n2', 'n3', 'n6'],
    ]);
  });

  it('keeps its nodes through a bad image and its rollback', () => {
    const cluster = start({ image: 'rehome:good' });
    cluster.onCreate = (pod) => {
      if (pod.manifest.spec.containers[0].image === 'rehome:bad')
        pod.broken = { trouble: 'no image', failed: false };
    };
    cluster.change({ image: 'rehome:bad' });
    pass(cluster, 300);
    expect(servingNodes(cluster)).toEqual(KNOWN);
    cluster.delete(podOn(cluster, 'n2'));
    pass(cluster, 300);
    expect(servingNodes(cluster)).toEqual(KNOWN);
    expect(pass(cluster, 7200)).toEqual(NOTHING);
    cluster.change({ image: 'rehome:good' });
    pass(cluster, 300);
    expect([servingNodes(cluster), cluster.pods.length]).toEqual([KNOWN, 3]);
  });

  it('keeps a borrowed node while the brake holds its calls', () => {
    const cluster = start();
    drain(cluster, ['n1']);
    pass(cluster, 60);
    const guest = cluster.pod(podOn(cluster, 'n6'));
    for (const shard of cluster.ownership.values()) shard.dialogs = 5;
    guest.brake = { brakeState: 'Holding', why: 'the carrier does not follow' };
    cluster.node('n1').unschedulable = false;
    expect(pass(cluster, 900).deleted).toBe(0);
    delete guest.brake;
    pass(cluster, 60);
    expect([servingNodes(cluster), cluster.pods.length]).toEqual([KNOWN, 3]);
  });

  it('learns its nodes from the Service of the mesh after a restore on other nodes', () => {
    const cluster = start();
    cluster.status = undefined;
    for (const pod of cluster.pods)
      Object.assign(pod, { node: '', ready: false, state: undefined, sentState: '' });
    pass(cluster, 300);
    expect([remembered(cluster), servingNodes(cluster), cluster.pods.length]).toEqual([KNOWN, KNOWN, 3]);
    expect(notes(cluster, 'NodeForgotten')).toEqual([]);
  });

  it('takes the present nodes when it has no memory of any, as after an upgrade, and moves no pod', () => {
    const cluster = start();
    delete cluster.status.nodes;
    for (const { metadata } of cluster.objects) delete metadata.annotations['sip.rehome.dev/nodes'];
    const moves = cluster.moves.length;
    expect(pass(cluster, 600)).toEqual(NOTHING);
    expect([remembered(cluster), cluster.moves.length]).toEqual([KNOWN, moves]);
    expect(notes(cluster, 'NodeRemembered')).toHaveLength(1);
  });
});

describe('a remembered node that has no room', () => {
  it('costs no replica and no move, and gets its pod as soon as there is room', () => {
    const cluster = withSpareNodes();
    fillFirstNode(cluster);
    const moves = cluster.moves.length;
    expect(pass(cluster, 86_400)).toEqual({ created: 1, deleted: 0 });
    expect([cluster.status?.phase, cluster.status?.replicas, cluster.moves.length]).toEqual([
      'Ready',
      3,
      moves,
    ]);
    expect(vacancies(cluster)).toEqual([expect.stringMatching(/node n1\): edge-\d does not run there/)]);
    expect([cluster.budget?.minAvailable, notes(cluster, 'PodDied')]).toEqual([2, []]);
    cluster.scheduler.full = [];
    expect(pass(cluster, 30)).toEqual({ created: 0, deleted: 1 });
    expect(servingNodes(cluster)).toEqual(KNOWN);
  });

  it('holds up no rollout, and then gets a pod with the new template', () => {
    const cluster = withSpareNodes();
    fillFirstNode(cluster);
    pass(cluster, 30);
    cluster.change({ image: 'rehome:next' });
    pass(cluster, 300);
    expect([upToDate(cluster)?.status, servingNodes(cluster).slice(0, 2)]).toEqual(['True', ['n2', 'n3']]);
    cluster.scheduler.full = [];
    expect(pass(cluster, 60)).toEqual({ created: 0, deleted: 1 });
    expect(servingNodes(cluster)).toEqual(KNOWN);
  });

  it('gives up its waiting pod when the node is deleted, or when a quota rejects another pod', () => {
    const cluster = withSpareNodes();
    fillFirstNode(cluster);
    pass(cluster, 30);
    const rejectedPods = [{ name: 'edge-9', why: 'exceeded quota: pods' }];
    const { steps } = plan({ ...cluster.observed(), rejectedPods }, cluster.nowMs);
    expect(steps.filter(({ type }) => type === 'deletePod')).toHaveLength(1);
    cluster.removeNode('n1');
    expect(pass(cluster, 600)).toEqual({ created: 0, deleted: 1 });
  });

  it('is tried ever more rarely without surge', () => {
    const cluster = withSpareNodes({ rollout: { maxSurge: 0 } });
    fillFirstNode(cluster);
    pass(cluster, 86_400);
    expect([cluster.status?.nodes?.[0].tries, servingNodes(cluster).length]).toEqual([7, 3]);
    cluster.scheduler.full = [];
    cluster.delete(podOn(cluster, 'n6'));
    pass(cluster, 60);
    expect([servingNodes(cluster), cluster.status?.nodes?.[0].tries]).toEqual([KNOWN, undefined]);
  });
});

describe('a remembered node on which pods fail', () => {
  it.each([true, false])(
    'costs no replica, and is tried ever more rarely (rejected by the kubelet: %s)',
    (failed) => {
      const cluster = withSpareNodes();
      drain(cluster, ['n1']);
      pass(cluster, 60);
      const moves = cluster.moves.length;
      cluster.breaks = { trouble: 'it cannot bind its port', failed };
      cluster.node('n1').unschedulable = false;
      expect(pass(cluster, 3600).created).toBe(5);
      expect([servingNodes(cluster), cluster.moves.length]).toEqual([['n2', 'n3', 'n6'], moves]);
      expect(vacancies(cluster)).toHaveLength(1);
      cluster.breaks = undefined;
      pass(cluster, 3600);
      expect(servingNodes(cluster)).toEqual(KNOWN);
    },
  );
});

describe('the scheduler decides alone', () => {
  it.each([
    [
      'with pod addresses',
      { hostNetwork: false, listeners: [{ name: 'public', hostPort: true }] },
      undefined,
    ],
    [
      'behind a Service',
      { hostNetwork: false, listeners: [{ name: 'public', contact: 'Service' }] },
      undefined,
    ],
    ['while the operator cannot read nodes', {}, 'forbidden'],
  ])('%s', (_, written, nodesHidden) => {
    const cluster = withSpareNodes(written);
    cluster.nodesHidden = nodesHidden;
    cluster.delete(podOn(cluster, 'n1'));
    expect(pass(cluster, 600)).toEqual({ created: 1, deleted: 0 });
    expect([servingNodes(cluster), vacancies(cluster)]).toEqual([['n2', 'n3', 'n6'], []]);
    expect(remembered(cluster)).toEqual(nodesHidden === undefined ? [] : KNOWN);
  });
});
