import { expect, test } from '@jest/globals';
import type { LinkView } from '../../../src/operator/links/pod-link.ts';
import type { ClusterObjects } from '../../../src/operator/observe.ts';
import { OwnerCounts } from '../../../src/operator/owner-counts.ts';
import type { Observed } from '../../../src/reconcile/views/observed.ts';
import { settled } from '../reconcile/settled.ts';

test('the last count of an owner is used only once its pod is gone', () => {
  const cluster = settled({ shards: 3 });
  for (const shard of cluster.ownership.values()) shard.dialogs = 7;
  const counts = new OwnerCounts();
  const update = (observed: Observed): (number | undefined)[] => {
    const linkOf = (uid: string): LinkView | undefined =>
      observed.pods.find(({ metadata }) => metadata.uid === uid);
    counts.update(observed as unknown as ClusterObjects, linkOf);
    return counts.shardsOf(observed).map(({ formerOwnerDialogs }) => formerOwnerDialogs);
  };
  expect(update(cluster.observed())).toEqual([undefined, undefined, undefined]);
  cluster.kill(cluster.shard('edge-01').status?.owner ?? '');
  expect(update(cluster.observed())).toEqual([undefined, 7, undefined]);
});
