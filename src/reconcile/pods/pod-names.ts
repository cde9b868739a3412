import { podsWithAddress } from '../config/config-map.ts';
import type { World } from '../views/world.ts';

/** Number of ordinals to try after those in use. */
const MAX_UNUSED_ORDINALS = 100;

/** The first free names. Where addresses are listed by pod name, only names with an address. */
export function freeNames(
  { prefix, spec, observed }: Pick<World, 'prefix' | 'spec' | 'observed'>,
  count: number,
): string[] {
  const taken = new Set([...observed.pods.map((pod) => pod.metadata.name), ...(observed.takenNames ?? [])]);
  const named = podsWithAddress(spec);
  const names: string[] = [];
  for (
    let ordinal = 0;
    names.length < count && ordinal <= taken.size + count + MAX_UNUSED_ORDINALS;
    ordinal++
  ) {
    const name = `${prefix}-${ordinal}`;
    if (!taken.has(name) && (named === undefined || named.includes(name))) names.push(name);
  }
  return names;
}
