import type { Steps } from '../../../../common/steps.ts';
import type { IndexKey, Condition } from './index-key.ts';
import type { RoutedRequest } from './routed-request.ts';

/** The entries that have one key. */
interface Bucket {
  /** How often this key occurs in the conditions of all entries. */
  demand: number;
  /** The positions of the entries that are filed under this key. */
  readonly positions: number[];
}

/** The keys of one field and place, by their text. */
interface Shelf extends Omit<IndexKey, 'text'> {
  readonly buckets: Map<string, Bucket>;
  /** The lengths of the texts under which something is filed. */
  readonly lengths: Set<number>;
}

/**
 * Finds the few entries of a list whose conditions may hold for a request, in a time that does not grow with the list. Each entry is
 * filed under the keys that it shares with the fewest others.
 */
export class KeyIndex {
  readonly #shelves = new Map<string, Shelf>();
  /** The positions of the entries without keys, which any request may meet. */
  readonly #unfiled: number[] = [];

  /** Builds the index. Each entry is a list of conditions, all of which must hold. */
  static *of(entries: readonly (readonly Condition[])[]): Steps<KeyIndex> {
    const index = new KeyIndex();
    for (const keySet of keySetsOf(entries)) {
      for (const key of keySet) index.#bucketOf(key).demand++;
      yield;
    }
    for (const [position, conditions] of entries.entries()) yield* index.#file(position, conditions);
    for (const [name, { lengths }] of index.#shelves) if (lengths.size === 0) index.#shelves.delete(name);
    return index;
  }

  /** The positions of the entries that may match, in ascending order. Every entry whose conditions hold is among them. */
  candidatesFor(request: RoutedRequest): readonly number[] {
    if (this.#shelves.size === 0) return this.#unfiled;
    const found = new Set<Bucket>();
    for (const shelf of this.#shelves.values())
      for (const value of shelf.field.valuesIn(request)) collect(shelf, value, found);
    const all = new Set(this.#unfiled);
    for (const { positions } of found) for (const position of positions) all.add(position);
    return [...all].sort((one, other) => one - other);
  }

  *#file(position: number, conditions: readonly Condition[]): Steps<void> {
    let best: { keys: IndexKey[]; demand: number } | undefined;
    for (const { keySets } of conditions.filter((each) =>
      each.keySets.every((keySet) => keySet.length > 0),
    )) {
      const keys: IndexKey[] = [];
      let demand = 0;
      for (const keySet of keySets) {
        const rarest = keySet.reduce((one, other) =>
          this.#demandOf(other) < this.#demandOf(one) ? other : one,
        );
        keys.push(rarest);
        demand = Math.max(demand, this.#demandOf(rarest));
        yield;
      }
      if (best === undefined || demand < best.demand) best = { keys, demand };
    }
    if (best === undefined) this.#unfiled.push(position);
    for (const key of best?.keys ?? []) {
      this.#bucketOf(key).positions.push(position);
      this.#shelfOf(key).lengths.add(key.text.length);
      yield;
    }
  }

  #demandOf(key: IndexKey): number {
    return this.#bucketOf(key).demand;
  }

  #bucketOf(key: IndexKey): Bucket {
    const { buckets } = this.#shelfOf(key);
    let bucket = buckets.get(key.text);
    if (!bucket) buckets.set(key.text, (bucket = { demand: 0, positions: [] }));
    return bucket;
  }

  #shelfOf({ field, place }: IndexKey): Shelf {
    const name = `${place} ${field.name}`;
    let shelf = this.#shelves.get(name);
    if (!shelf) this.#shelves.set(name, (shelf = { field, place, buckets: new Map(), lengths: new Set() }));
    return shelf;
  }
}

function* keySetsOf(entries: readonly (readonly Condition[])[]): Generator<readonly IndexKey[]> {
  for (const conditions of entries) for (const { keySets } of conditions) yield* keySets;
}

/** Adds the buckets of the keys that a value has. */
function collect({ buckets, lengths, place }: Shelf, value: string, found: Set<Bucket>): void {
  for (const length of lengths) {
    const room = value.length - length;
    if (room < 0) continue;
    const last = place === 'start' ? 0 : room;
    for (let at = place === 'end' ? room : 0; at <= last; at++) {
      const bucket = buckets.get(value.slice(at, at + length));
      if (bucket) found.add(bucket);
    }
  }
}
