import { BoundedMap } from '../../common/bounded-map.ts';

/** How long the announcement of a leaving pod is valid, in ms; the pod repeats it more often. */
const LEAVING_TTL_MS = 5_000;

/** The other pods that are shutting down, as they announced it themselves. */
export class LeavingPods {
  readonly #haveCalls: BoundedMap<string, boolean>;

  constructor(monotonicMs: () => number) {
    this.#haveCalls = new BoundedMap({ age: { ms: LEAVING_TTL_MS, nowMs: monotonicMs } });
  }

  /** `hasCalls`: the pod still has calls, and needs the votes of others to act for them. */
  add(pod: string, hasCalls: boolean): void {
    this.#haveCalls.set(pod, hasCalls);
  }

  /** The pod died; its next process has announced nothing. */
  remove(pod: string): void {
    this.#haveCalls.delete(pod);
  }

  has(pod: string): boolean {
    return this.#haveCalls.has(pod);
  }

  get isAny(): boolean {
    // Entries expire only when they are read.
    return this.#haveCalls.size > 0 && [...this.#haveCalls].length > 0;
  }

  /** Whether any of them still has calls. */
  haveCalls(): boolean {
    return [...this.#haveCalls].some(([, hasCalls]) => hasCalls);
  }
}
