import type { Steps } from '../../../../common/steps.ts';
import type { Clue, Condition } from './clue.ts';
import type { RoutedRequest } from './routed-request.ts';

/** The entries that have one clue. */
interface Bucket {
  /** How often this clue occurs in the conditions of all entries. */
  demand: number;
  /** The positions of the entries that are filed under this clue. */
  readonly positions: number[];
}

/** The clues of one field and place, by their text. */
interface Shelf extends Omit<Clue, 'text'> {
  readonly buckets: Map<string, Bucket>;
  /** The lengths of the texts under which something is filed. */
  readonly lengths: Set<number>;
}

/**
 * Finds the few entries of a list whose conditions may hold for a request, in a time that does not grow with the list. Each entry is
 * filed under the clues that it shares with the fewest others.
 */
export class ClueIndex {
  readonly #shelves = new Map<string, Shelf>();
  /** The positions of the entries without clues, which any request may meet. */
  readonly #unfiled: number[] = [];

  /** Builds the index. Each entry is a list of conditions, all of which must hold. */
  static *of(entries: readonly (readonly Condition[])[]): Steps<ClueIndex> {
    const index = new ClueIndex();
    for (const way of waysOf(entries)) {
      for (const clue of way) index.#bucketOf(clue).demand++;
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
    let best: { clues: Clue[]; demand: number } | undefined;
    for (const { ways } of conditions.filter((each) => each.ways.every((way) => way.length > 0))) {
      const clues: Clue[] = [];
      let demand = 0;
      for (const way of ways) {
        const rarest = way.reduce((one, other) =>
          this.#demandOf(other) < this.#demandOf(one) ? other : one,
        );
        clues.push(rarest);
        demand = Math.max(demand, this.#demandOf(rarest));
        yield;
      }
      if (best === undefined || demand < best.demand) best = { clues, demand };
    }
    if (best === undefined) this.#unfiled.push(position);
    for (const clue of best?.clues ?? []) {
      this.#bucketOf(clue).positions.push(position);
      this.#shelfOf(clue).lengths.add(clue.text.length);
      yield;
    }
  }

  #demandOf(clue: Clue): number {
    return this.#bucketOf(clue).demand;
  }

  #bucketOf(clue: Clue): Bucket {
    const { buckets } = this.#shelfOf(clue);
    let bucket = buckets.get(clue.text);
    if (!bucket) buckets.set(clue.text, (bucket = { demand: 0, positions: [] }));
    return bucket;
  }

  #shelfOf({ field, place }: Clue): Shelf {
    const name = `${place} ${field.name}`;
    let shelf = this.#shelves.get(name);
    if (!shelf) this.#shelves.set(name, (shelf = { field, place, buckets: new Map(), lengths: new Set() }));
    return shelf;
  }
}

function* waysOf(entries: readonly (readonly Condition[])[]): Generator<readonly Clue[]> {
  for (const conditions of entries) for (const { ways } of conditions) yield* ways;
}

/** Adds the buckets of the clues that a value has. */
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
