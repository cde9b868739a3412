import { describe, expect, it } from '@jest/globals';
import { MAX_EPOCH, resetsOf } from '../../../src/common/epoch.ts';
import { firstCSeq } from '../../../src/dialog/messages/epoch-cseq.ts';
import { settled } from './settled.ts';
import type { SimulatedCluster } from './world.ts';

/** The room for the CSeq numbers of a call, which grow with the epoch from at most 2^30 to 2^31 (protocol §8). */
const CSEQ_ROOM = 2 ** 30;

/** Edits the status as `kubectl edit --subresource=status` does. */
function raise(cluster: SimulatedCluster, epoch: number): void {
  for (const shard of cluster.shards) {
    if (shard.status === undefined) throw new Error('no status');
    shard.status = { ...shard.status, epoch };
  }
}

const highest = (cluster: SimulatedCluster): number =>
  Math.max(...[...cluster.ownership.values()].map(({ epoch }) => epoch));

describe.each([100, 20_000, 2 ** 21, MAX_EPOCH])(
  'an epoch in the status that someone raised to %i',
  (epoch) => {
    it('never decreases, which the API server would reject', () => {
      const cluster = settled();
      raise(cluster, epoch);
      cluster.kill('edge-0');
      const written: number[] = [];
      cluster.settle(300, (_cluster, { steps }) => {
        written.push(...steps.flatMap((step) => (step.type === 'shardStatus' ? [step.status.epoch] : [])));
      });
      expect(Math.min(...written)).toBe(epoch);
      expect(cluster.status?.phase).toBe('Ready');
      expect(highest(cluster)).toBeLessThan(10);
    });

    it('leaves enough CSeq numbers for later owners after repeated resets of the roster', () => {
      const cluster = settled();
      raise(cluster, epoch);
      const before = highest(cluster);
      for (let round = 1; round <= 5; round++) {
        for (const name of cluster.podNames) cluster.kill(name);
        cluster.settle(400);
        expect(cluster.status?.phase).toBe('Ready');
        expect(cluster.status?.roster?.resets).toBe(round);
        expect(resetsOf(highest(cluster))).toBe(round);
      }
      expect(firstCSeq(0, before, highest(cluster), true)).toBeLessThan(CSEQ_ROOM / 10);
    });
  },
);
