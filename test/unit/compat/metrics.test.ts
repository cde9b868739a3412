import { expect, test } from '@jest/globals';
import { ProxyMetrics } from '../../../src/proxy/base/metrics.ts';

test('a former name has the value of its metric in every scrape', async () => {
  const metrics = new ProxyMetrics();
  for (const count of [1, 2]) {
    metrics.countLegHome('dead');
    metrics.shards.set({ role: 'owner' }, 5 - count);
    metrics.shardsActing.set(count);
    metrics.unacknowledgedChanges.set(count);
    expect((await metrics.text()).split('\n')).toEqual(
      expect.arrayContaining([
        `rehome_legs_total{result="home",cause="dead"} ${count}`,
        `rehome_tags{role="owner"} ${5 - count}`,
        `rehome_tags_acting ${count}`,
        `rehome_replication_lag ${count}`,
      ]),
    );
  }
});
