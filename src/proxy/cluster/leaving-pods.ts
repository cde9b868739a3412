import { BoundedMap } from '../../common/bounded-map.ts';
import { AnnouncedValue, type AnnouncementParts } from './announced-value.ts';
import type { MeshView } from './mesh-view.ts';

/** A pod that has stopped as announced is usually back or replaced within this time, in ms, even if its machine reboots. */
export const REPLACEMENT_MS = 180_000;
/** How many pods that have left are remembered. Their replacements get new names, so most never return. */
const MAX_LEFT = 256;

/** The other pods that are shutting down, as they announced it themselves. */
export class LeavingPods {
  readonly #mesh: MeshView;
  readonly #haveCalls: AnnouncedValue<'leaving', boolean>;
  /** The pods whose last process has said that it leaves. */
  readonly #left: BoundedMap<string, true>;
  #hasCalls: boolean | undefined;

  constructor(parts: AnnouncementParts) {
    const age = { ms: REPLACEMENT_MS, nowMs: parts.runtime.monotonicMs };
    this.#mesh = parts.mesh;
    this.#left = new BoundedMap({ count: MAX_LEFT, age });
    this.#haveCalls = new AnnouncedValue(parts, 'leaving', {
      own: () => (this.#hasCalls === undefined ? undefined : { kind: 'leaving', hasCalls: this.#hasCalls }),
      read: ({ hasCalls }, pod) => {
        this.#left.set(pod, true);
        return hasCalls;
      },
    });
    parts.mesh.onLink((pod) => {
      if (!this.has(pod)) this.#left.delete(pod);
    });
  }

  /** Says from now on that this pod leaves. `hasCalls`: it still has calls, and needs the votes of others to act for them. */
  announce(hasCalls: boolean): void {
    this.#hasCalls = hasCalls;
    this.#haveCalls.update();
  }

  /** Whether a pod has lately stopped as it had announced, and is not back yet. */
  hasJustLeft(pod: string): boolean {
    return this.#mesh.isDead(pod) && this.#left.has(pod);
  }

  has(pod: string): boolean {
    return this.#haveCalls.of(pod) !== undefined;
  }

  get isAny(): boolean {
    return this.#haveCalls.all().length > 0;
  }

  /** Whether any leaving pod still has calls. */
  haveCalls(): boolean {
    return this.#haveCalls.all().includes(true);
  }
}
