import { BoundedMap } from '../../common/bounded-map.ts';

/** How long the announcement of a leaving pod is valid, in ms; the pod repeats it more often. */
const LEAVING_TTL_MS = 5_000;

/** A pod that has stopped as announced is usually back or replaced within this time, in ms, even if its machine reboots. */
export const REPLACEMENT_MS = 180_000;
/** How many pods that have left are remembered. Their replacements get new names, so most never return. */
const MAX_LEFT = 256;

/** The other pods that are shutting down, as they announced it themselves. */
export class LeavingPods {
  readonly #haveCalls: BoundedMap<string, boolean>;
  readonly #left: BoundedMap<string, true>;

  constructor(monotonicMs: () => number) {
    this.#haveCalls = new BoundedMap({ age: { ms: LEAVING_TTL_MS, nowMs: monotonicMs } });
    this.#left = new BoundedMap({ count: MAX_LEFT, age: { ms: REPLACEMENT_MS, nowMs: monotonicMs } });
  }

  /** `hasCalls`: the pod still has calls, and needs the votes of others to act for them. */
  add(pod: string, hasCalls: boolean): void {
    this.#haveCalls.set(pod, hasCalls);
  }

  /** The pod died; its next process has announced nothing. */
  remove(pod: string): void {
    if (this.has(pod)) this.#left.set(pod, true);
    this.#haveCalls.delete(pod);
  }

  /** The pod is alive again. */
  returned(pod: string): void {
    this.#left.delete(pod);
  }

  /** Whether a pod has lately stopped as it had announced, and is not back yet. */
  hasJustLeft(pod: string): boolean {
    return this.#left.has(pod);
  }

  has(pod: string): boolean {
    return this.#haveCalls.has(pod);
  }

  get isAny(): boolean {
    // Entries expire only when they are read.
    return this.#haveCalls.size > 0 && [...this.#haveCalls].length > 0;
  }

  /** Whether any leaving pod still has calls. */
  haveCalls(): boolean {
    return [...this.#haveCalls].some(([, hasCalls]) => hasCalls);
  }
}
