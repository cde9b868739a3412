import { describe, expect, it } from '@jest/globals';
import { drain } from '../node-drains.ts';
import { settled } from '../settled.ts';
import type { SimulatedCluster } from '../world.ts';

/** A cluster at rest with ten calls on each pod. */
function busy(): SimulatedCluster {
  const cluster = settled({ shards: 6 });
  for (const shard of cluster.ownership.values()) shard.dialogs = 5;
  cluster.run(12);
  cluster.events.length = 0;
  return cluster;
}

const ofCluster = ({ events }: SimulatedCluster) => events.filter(({ about }) => about.kind === 'SipCluster');
const notes = (cluster: SimulatedCluster, reason: string) =>
  ofCluster(cluster).flatMap(({ eventReason, note }) => (eventReason === reason ? [note] : []));
const takeovers = ({ pods }: SimulatedCluster) =>
  pods.flatMap((pod) => pod.takeovers).filter(({ claim }) => claim === 'dead');

describe('a failover', () => {
  it('is one Event of the SipCluster, among none of the roster, and stays in the status', () => {
    const cluster = busy();
    cluster.kill('edge-1');
    cluster.settle();
    expect(notes(cluster, 'Failover')).toEqual([
      expect.stringMatching(
        /^edge-1 failed at .* \(the mesh says dead\): 10 calls were moved to other pods, and 0 calls were lost$/,
      ),
    ]);
    expect(notes(cluster, 'RosterIssued')).toEqual([]);
    cluster.change({ image: 'rehome:next' });
    cluster.settle();
    expect(cluster.status?.lastFailover).toMatchObject({
      pod: 'edge-1',
      cause: 'PodDied',
      moved: 10,
      lost: 0,
    });
    expect(notes(cluster, 'Failover')).toHaveLength(1);
  });

  it('waits for its last endpoint, and counts the calls that were lost with or without a replica', () => {
    const cluster = busy();
    cluster.ownership.get(cluster.owned()['edge-1'][0]).inSync = [];
    cluster.kill('edge-1');
    cluster.tick();
    const [slow] = takeovers(cluster);
    delete slow.durationMs;
    cluster.run(20);
    expect(notes(cluster, 'Failover')).toEqual([]);
    Object.assign(slow, { durationMs: 20_000, rehomed: 3, lost: 2 });
    cluster.settle();
    expect([cluster.status?.lastFailover, notes(cluster, 'Failover').length]).toEqual([
      expect.objectContaining({ moved: 3, lost: 7 }),
      1,
    ]);
  });

  it('is recorded even if a takeover never finishes', () => {
    const cluster = busy();
    cluster.kill('edge-1');
    cluster.tick();
    delete takeovers(cluster)[0].durationMs;
    cluster.run(45);
    expect(notes(cluster, 'Failover')).toHaveLength(1);
  });

  it('is told apart from another one that happened while no operator ran', () => {
    const cluster = settled({ shards: 5, replicas: 5 }, ['n1', 'n2', 'n3', 'n4', 'n5']);
    cluster.kill('edge-1');
    cluster.tick();
    const other = cluster.pods.find((pod) => pod.takeovers.every(({ claim }) => claim !== 'dead')).metadata
      .name;
    cluster.kill(other);
    cluster.tick();
    cluster.settle();
    expect(notes(cluster, 'Failover').map((note) => note.split(' ')[0])).toEqual(['edge-1', other]);
  });

  it.each([
    ['a rollout', (cluster) => cluster.change({ image: 'rehome:next' })],
    ['a deletion', (cluster) => cluster.delete('edge-0')],
    ['a scale-in', (cluster) => cluster.change({ replicas: 2 })],
  ])('is not what %s is', (_, act) => {
    const cluster = busy();
    act(cluster);
    cluster.settle();
    expect([cluster.status?.lastFailover, notes(cluster, 'NodeDrained')]).toEqual([undefined, []]);
  });
});

it.each([
  ['an eviction', (cluster) => drain(cluster, ['n2'])],
  ['the operator', (cluster) => (cluster.node('n2').unschedulable = true)],
])('a drained node is one Event of the SipCluster if %s comes first', (_, act) => {
  const cluster = busy();
  act(cluster);
  cluster.settle();
  expect([notes(cluster, 'NodeDrained'), notes(cluster, 'Failover')]).toEqual([
    ['node n2 is drained: edge-1 hands over 10 calls'],
    [],
  ]);
});
