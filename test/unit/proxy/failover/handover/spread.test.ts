import { describe, expect, test } from '@jest/globals';
import { spread, type SpreadShard } from '../../../../../src/proxy/failover/handover/spread.ts';
import fc from '../../../../fast-check.ts';

const shardsOf = (...changes: Partial<SpreadShard>[]): SpreadShard[] =>
  changes.map((each, index) => ({ shard: `s${index}`, kind: '', owner: 'far', ...each }));

describe('shards that go to a site', () => {
  test('go to the pod with the fewest, and those that are there stay', () => {
    const plan = spread(shardsOf({}, { owner: 'a' }, {}, { owner: 'a' }), ['a', 'b']);
    expect(Object.fromEntries(plan)).toEqual({ s0: 'b', s2: 'b' });
  });

  test('go to their pinned pod beyond its share, and to their former owner within it', () => {
    const pinned = spread(shardsOf({ pinnedTo: 'b' }, { pinnedTo: 'b' }), ['a', 'b']);
    expect([...pinned.values()]).toEqual(['b', 'b']);
    const former = spread(shardsOf({ formerOwner: 'b' }, { formerOwner: 'b' }), ['a', 'b']);
    expect(Object.fromEntries(former)).toEqual({ s0: 'b', s1: 'a' });
  });

  test('stay where they are if the site has no pod', () => {
    expect(spread(shardsOf({ formerOwner: 'a' }, {}), []).size).toBe(0);
  });

  test('are even in each kind, in whatever order they arrive', () => {
    const shards = fc.array(fc.record({ kind: fc.constantFrom('', 'gold'), turn: fc.nat() }), {
      maxLength: 20,
    });
    fc.assert(
      fc.property(shards, fc.integer({ min: 1, max: 5 }), (given, count) => {
        const pods = ['a', 'b', 'c', 'd', 'e'].slice(0, count);
        const all = given.map((each, index) => ({ ...each, shard: `s${index}`, owner: 'far' }));
        for (const each of all.toSorted((left, right) => left.turn - right.turn))
          each.owner = spread(all, pods).get(each.shard) ?? '';
        for (const kind of ['', 'gold']) {
          const shares = pods.map(
            (pod) => all.filter((each) => each.kind === kind && each.owner === pod).length,
          );
          expect(Math.max(...shares) - Math.min(...shares)).toBeLessThanOrEqual(1);
        }
      }),
    );
  });
});
