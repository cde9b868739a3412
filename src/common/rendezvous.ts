import { fnv1a } from './fnv.ts';

const HASHES = 2 ** 32;
/** An item of weight 0 comes first very rarely, unless all have this weight (RFC 2782). */
const LEAST_WEIGHT = 0.01;

/** The key that an item is hashed by, and its share of the calls relative to the others. */
export interface WeightedKey {
  key: string;
  weight: number;
}

/**
 * Weighted rendezvous hashing: the order of servers for a Call-ID. A repeated INVITE finds its server again, and one that is
 * added or removed does not change the order of the others.
 */
export function orderForCall<T>(items: readonly T[], callId: string, keyOf: (item: T) => WeightedKey): T[] {
  return items
    .map((item) => {
      const { key, weight } = keyOf(item);
      const chance = (hash(`${key} ${callId}`) + 1) / HASHES;
      return { item, rank: -Math.log(chance) / Math.max(weight, LEAST_WEIGHT) };
    })
    .sort((left, right) => left.rank - right.rank)
    .map(({ item }) => item);
}

function hash(text: string): number {
  let sum = fnv1a(text);
  // The bits are mixed once more, since in FNV-1a the last characters barely change the high bits.
  sum = Math.imul(sum ^ (sum >>> 16), 0x85ebca6b) >>> 0;
  return (sum ^ (sum >>> 13)) >>> 0;
}
