import type { KubeObject } from '../schema/resources/object-type.ts';
import type { ResourceKind } from '../kube/api.ts';

/** Whether the cache of a kind is at least as new as a resourceVersion. */
export type HasSeen = (plural: string, version: string) => boolean;

/**
 * The latest writes of the operator for one cluster. The next plan waits until the caches contain them: a plan for an older state would
 * repeat steps.
 */
export class OwnWrites {
  readonly #newest = new Map<string, string>();

  /** Records an object as the API server returned it after a write. */
  record(kind: ResourceKind, object: KubeObject): void {
    const version = object.metadata.resourceVersion ?? '';
    if (isNewer(version, this.#newest.get(kind.plural) ?? '')) this.#newest.set(kind.plural, version);
  }

  /** Whether the caches contain all recorded writes. */
  areSeen(hasSeen: HasSeen): boolean {
    for (const [plural, version] of this.#newest) {
      if (!hasSeen(plural, version)) return false;
      this.#newest.delete(plural);
    }
    return true;
  }
}

/** Resource versions of a kind are increasing decimal numbers (KEP-5504). */
function isNewer(left: string, right: string): boolean {
  return left.length === right.length ? left > right : left.length > right.length;
}
