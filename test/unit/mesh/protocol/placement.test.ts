import { describe, expect, it } from '@jest/globals';
import { placeShards, ringOrder } from '../../../../src/mesh/protocol/placement.ts';

const NAMES = Array.from({ length: 12 }, (_, index) => `edge-${String(index)}`);
const SHARDS = NAMES.map((shard) => ({ shard }));

describe('placeShards', () => {
  it('spreads shards evenly and respects configured placements', () => {
    const configured: Record<string, string[]> = { 'edge-0': ['C', 'A'], 'edge-1': ['nobody'] };
    const placed = placeShards(
      NAMES.map((shard) => ({ shard, placement: configured[shard] })),
      ['A', 'B', 'C'],
    );
    const load = ['A', 'B', 'C'].map((pod) => [...placed.values()].filter((owner) => owner === pod).length);
    expect(load).toEqual([4, 4, 4]);
    expect(placed.get('edge-0')).toBe('C');
  });

  it('gives the same result for any order of shards and pods', () => {
    const one = placeShards(SHARDS, ['A', 'B', 'C']);
    const other = placeShards([...SHARDS].reverse(), ['C', 'A', 'B']);
    for (const shard of NAMES) expect(other.get(shard)).toBe(one.get(shard));
  });

  it('places nothing if there are no pods', () => {
    expect(placeShards(SHARDS, []).size).toBe(0);
  });
});

describe('ringOrder', () => {
  it('keeps the order of the other pods when one is removed', () => {
    for (const shard of NAMES)
      expect(ringOrder(shard, ['A', 'B', 'C', 'D']).filter((pod) => pod !== 'C')).toEqual(
        ringOrder(shard, ['A', 'B', 'D']),
      );
  });
});
