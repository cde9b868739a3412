import { expect, test } from '@jest/globals';
import { parseSipClusterSpec } from '../../../src/schema/resources/sip-cluster.ts';

const listeners = [{ name: 'public' }];

test.each([
  [{ maxTagsInFlight: 5 }, 5],
  [{ maxTagsInFlight: 5, maxShardsInFlight: 2 }, 5],
  [{ maxTagsInFlight: 2, maxShardsInFlight: 7 }, 7],
  [{ maxTagsInFlight: null }, 2],
])('rebalance %j moves %i shards at a time', (rebalance, maxShardsInFlight) => {
  const spec = Object.freeze({ listeners, rebalance: Object.freeze(rebalance) });
  expect(parseSipClusterSpec(spec)).toMatchObject({ value: { rebalance: { maxShardsInFlight } } });
});

test('a wrong value of a deprecated field is refused', () => {
  expect(parseSipClusterSpec({ listeners, rebalance: { maxTagsInFlight: 0 } })).toMatchObject({ ok: false });
});
