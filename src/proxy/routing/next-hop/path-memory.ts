import { BoundedMap } from '../../../common/bounded-map.ts';
import type { Leg } from '../../../dialog/record/record.ts';
import { pathKey, type Path } from '../../transport/path.ts';

/** How long other legs avoid a path, in ms. Then they find out whether it works again. */
const SHARED_MS = 60_000;
/** Endpoints choose their next hops, so the number of paths is bounded. */
const MAX_SHARED = 10_000;

/**
 * Remembers the paths that have failed where a later one has worked, and puts them last. That changes only the order of a leg's own
 * paths, so no endpoint can direct the requests of another.
 */
export class PathMemory {
  readonly #self: string;
  readonly #isRefused: (path: Path, leg: Leg) => boolean;
  /** The keys of failed paths, which all legs avoid that have no list of their own in `#ofLegs`. */
  readonly #shared: BoundedMap<string, true>;
  /**
   * The failed paths of each leg. They do not expire, because an ACK must follow its INVITE, and cannot find a path by
   * itself.
   */
  readonly #ofLegs = new WeakMap<Leg, readonly string[]>();

  /** A path that leaves from a pod which its server refuses counts as failed, too. */
  constructor(self: string, nowMs: () => number, isRefused: (path: Path, leg: Leg) => boolean) {
    this.#isRefused = isRefused;
    this.#self = self;
    this.#shared = new BoundedMap({ count: MAX_SHARED, age: { ms: SHARED_MS, nowMs } });
  }

  hasFailed(leg: Leg, path: Path): boolean {
    if (this.#isRefused(path, leg)) return true;
    const ofLeg = this.#ofLegs.get(leg);
    if (!ofLeg && this.#shared.size === 0) return false;
    const key = pathKey(path, this.#self);
    return ofLeg ? ofLeg.includes(key) : this.#shared.has(key);
  }

  workingFirst(leg: Leg, paths: readonly Path[]): readonly Path[] {
    const failed = paths.filter((path) => this.hasFailed(leg, path));
    return failed.length === 0 ? paths : [...paths.filter((path) => !failed.includes(path)), ...failed];
  }

  /** A request has got its response along `path`. `listed` are the paths of the leg in their usual order. */
  note(leg: Leg, path: Path, listed: readonly Path[]): void {
    const keyOf = (each: Path): string => pathKey(each, this.#self);
    const keys = listed.map(keyOf);
    const passedOver = keys.slice(0, Math.max(0, keys.indexOf(keyOf(path))));
    if (passedOver.length > 0) this.#ofLegs.set(leg, passedOver);
    else this.#ofLegs.delete(leg);
  }

  /** The host at the end of `path` has shown that it knows a dialog, so other calls avoid the paths that were tried before. */
  share(path: Path, tried: readonly Path[]): void {
    for (const failed of tried.slice(0, tried.indexOf(path)))
      this.#shared.set(pathKey(failed, this.#self), true);
    this.#shared.delete(pathKey(path, this.#self));
  }
}
