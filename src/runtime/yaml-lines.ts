import { isMap, isNode, isScalar, isSeq, type Document, type Pair, type YAMLMap } from 'yaml';

const MERGE_KEY = '<<';
const INDEX = /^\[(\d+)\]/;
/** Caches the pairs of each map by key, since a map may be searched once for each of its keys that has a problem. */
const PAIRS = new WeakMap<YAMLMap, ReadonlyMap<string, Pair>>();

/** A step along a path: the node that names the next value, that value, and the rest of the path. */
interface Step {
  name: unknown;
  value: unknown;
  rest: string;
}

/**
 * Where the value at a path such as `listeners[0].port` begins in the text of a document. If there is no such value, where the nearest
 * one around it begins. The aliases must be expanded. They and merge keys lead to where the value is written.
 */
export function offsetOf(document: Document, path: string): number {
  let offset = 0;
  let step: Step | undefined = { name: document.contents, value: document.contents, rest: path };
  while (step !== undefined) {
    if (isNode(step.name)) offset = step.name.range?.[0] ?? offset;
    step = stepInto(step.value, step.rest.replace(/^\./, ''));
  }
  return offset;
}

function stepInto(node: unknown, path: string): Step | undefined {
  const [index, position] = INDEX.exec(path) ?? [];
  if (index !== undefined) {
    // A single value may stand for a list.
    const [name, value] = isSeq(node)
      ? [node.items[Number(position)], node.items[Number(position)]]
      : [undefined, node];
    return { name, value, rest: path.slice(index.length) };
  }
  if (!isMap(node) || path === '') return undefined;
  // Keys may contain dots, as those of labels do.
  const pairs = pairsByKey(node);
  const pair = [...path.matchAll(/[.[ ]|$/g)]
    .flatMap(({ index: end }) => pairs.get(path.slice(0, end)) ?? [])
    .at(-1);
  return pair && { name: pair.key, value: pair.value, rest: path.slice(keyOf(pair).length) };
}

function pairsByKey(map: YAMLMap): ReadonlyMap<string, Pair> {
  const pairs =
    PAIRS.get(map) ??
    new Map(
      pairsOf(map)
        .reverse()
        .map((pair) => [keyOf(pair), pair]),
    );
  PAIRS.set(map, pairs);
  return pairs;
}

/** The pairs of a map, followed by those that it merges. */
function pairsOf(map: YAMLMap): Pair[] {
  const merged = map.items
    .filter((pair) => keyOf(pair) === MERGE_KEY)
    .flatMap(({ value }) => (isSeq(value) ? value.items : [value]))
    .flatMap((each) => (isMap(each) ? pairsOf(each) : []));
  return [...map.items, ...merged];
}

function keyOf({ key }: Pair): string {
  return isScalar(key) ? (key.source ?? '') : '';
}
