import { describe, expect, it } from '@jest/globals';
import { settled } from '../settled.ts';

describe('a status in which only counts have changed', () => {
  it('is written at most once in ten seconds', () => {
    const cluster = settled();
    let writes = 0;
    cluster.run(30, (world, planned) => {
      for (const shard of world.ownership.values()) shard.dialogs++;
      writes += planned.steps.filter((step) => step.type === 'clusterStatus').length;
    });
    expect(writes).toBeGreaterThanOrEqual(2);
    expect(writes).toBeLessThanOrEqual(4);
    expect(cluster.status?.dialogs).toBeGreaterThan(0);
  });
});
