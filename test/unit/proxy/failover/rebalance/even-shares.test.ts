import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { nextMoves, type HeldShard } from '../../../../../src/proxy/failover/rebalance/even-shares.ts';

const PODS = ['a', 'b', 'c', 'd'];

function shardsOf(places: readonly (readonly [owner: string, group: string])[]): HeldShard[] {
  return places.map(([owner, group], index) => ({
    shard: `s${String(index)}`,
    group,
    owner,
    home: undefined,
    counts: true,
  }));
}

/** Makes one move after the other; throws if they do not end. */
function settle(shards: HeldShard[], left = 3 * shards.length): HeldShard[] {
  const [move] = nextMoves(shards, PODS, 1);
  if (move === undefined) return shards;
  if (left === 0) throw new Error('the moves do not end');
  return settle(
    shards.map((each) => (each.shard === move.shard ? { ...each, owner: move.to } : each)),
    left - 1,
  );
}

function spreadOf(shards: readonly HeldShard[]): number {
  const shares = PODS.map((pod) => shards.filter(({ owner }) => owner === pod).length);
  return Math.max(...shares) - Math.min(...shares);
}

describe('nextMoves', () => {
  const GROUPS = ['', 'premium', 'test'];
  const places = fc.array(fc.tuple(fc.constantFrom(...PODS), fc.constantFrom(...GROUPS)), { maxLength: 30 });

  it('ends with shares that differ by at most one, in each group and in all', () => {
    fc.assert(
      fc.property(places, (given) => {
        const settled = settle(shardsOf(given));
        const parts = [settled, ...GROUPS.map((name) => settled.filter(({ group }) => group === name))];
        expect(Math.max(...parts.map(spreadOf))).toBeLessThanOrEqual(1);
      }),
    );
  });

  it('gives every pod the same moves, in whatever order it knows shards and pods', () => {
    fc.assert(
      fc.property(places, (given) => {
        const shards = shardsOf(given);
        expect(nextMoves(shards.toReversed(), PODS.toReversed(), 3)).toEqual(nextMoves(shards, PODS, 3));
      }),
    );
  });

  it('plans no more moves than are allowed at once, and no more than are needed', () => {
    const shards = shardsOf(Array.from({ length: 8 }, () => ['a', ''] as const));
    expect([2, 100].map((count) => nextMoves(shards, PODS, count).length)).toEqual([2, 6]);
  });

  it('leaves shards at their home, however many they are', () => {
    const shards = shardsOf(Array.from({ length: 4 }, () => ['a', ''] as const));
    expect(
      nextMoves(
        shards.map((each) => ({ ...each, home: 'a' })),
        PODS,
        4,
      ),
    ).toEqual([]);
  });
});
