import { NO_SITE, type Place } from './view.ts';

/** The distance of an address in another site. */
export const ABROAD = 2;

/** 0 for an address of the pod's own site, 1 for one without a site, 2 for one of another site. */
export function distanceOf({ site }: Place, own: string): number {
  if (site === undefined) return 1;
  return site === own ? 0 : ABROAD;
}

/** The addresses with the nearest first, and otherwise in their order. Those of weight 0 stay last. */
export function nearestFirst<Address extends Place & { readonly weight?: number | undefined }>(
  addresses: readonly Address[],
  own: string,
): readonly Address[] {
  if (own === NO_SITE) return addresses;
  return addresses.toSorted(
    (one, other) =>
      Number(one.weight === 0) - Number(other.weight === 0) || distanceOf(one, own) - distanceOf(other, own),
  );
}
