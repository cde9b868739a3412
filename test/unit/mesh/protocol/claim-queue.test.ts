import { describe, expect, it } from '@jest/globals';
import { ClaimQueue } from '../../../../src/mesh/protocol/claim-queue.ts';
import { ShardState } from '../../../../src/mesh/protocol/shard-state.ts';

describe('ClaimQueue', () => {
  it('gives the next room to a claim in the own site, however long those to other sites have waited', () => {
    const queue = new ClaimQueue();
    const remote = Array.from(
      { length: 40 },
      (_, index) => new ShardState(`remote-${String(index)}`, false, 0),
    );
    for (const state of remote) if (queue.admits(state, true)) queue.started(state);
    expect(queue.admits(new ShardState('local', false, 0), false)).toBe(false);
    expect(queue.next()).toBeUndefined();
    queue.ended(remote[0]);
    expect([queue.next()?.shard, queue.next()?.shard]).toEqual(['local', 'remote-32']);
  });
});
