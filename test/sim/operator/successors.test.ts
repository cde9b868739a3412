import { expect, test } from '@jest/globals';
import { SimCluster } from './sim-cluster.ts';

// Copies are not moved for this, so with four pods two successors may share three shards.
test.each([3, 4])(
  'with %i pods and 12 shards, no pod would take over more than two from another',
  (replicas) => {
    const cluster = new SimCluster(1, { written: { replicas, shards: 12 } });
    cluster.addOperator();
    cluster.world.run(40_000);
    expect(cluster.unsettled()).toEqual([]);
    for (const { member } of cluster.pods) {
      const { clockMs, mesh } = cluster.world.node(member);
      const owned = mesh?.report(clockMs).shards.filter(({ role }) => role === 'owner') ?? [];
      const bySuccessor = Map.groupBy(owned, ({ standbys }) => standbys[0]);
      expect(owned).toHaveLength(12 / replicas);
      for (const shards of bySuccessor.values()) expect(shards.length).toBeLessThanOrEqual(2);
    }
  },
);
