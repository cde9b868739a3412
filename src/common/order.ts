/** Compares two strings by code units, independently of the locale. */
export function compareText(left: string, right: string): number {
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

/** What an item is sorted by, the most important criterion first. Lower values come first, and false before true. */
export type Rank = readonly (boolean | number | string)[];

/** Compares two ranks of the same shape. */
export function compareRanks(left: Rank, right: Rank): number {
  for (const [index, value] of left.entries()) {
    const other = right[index] ?? value;
    if (value !== other) return value < other ? -1 : 1;
  }
  return 0;
}

/** The items in the order of their ranks. Those of equal rank keep their order. */
export function sortedBy<Item>(items: Iterable<Item>, rankOf: (item: Item) => Rank): Item[] {
  return Array.from(items, (item) => ({ item, rank: rankOf(item) }))
    .sort((left, right) => compareRanks(left.rank, right.rank))
    .map(({ item }) => item);
}
