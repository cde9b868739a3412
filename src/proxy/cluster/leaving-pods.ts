/** How long the announcement of a leaving pod is valid, in ms; the pod repeats it more often. */
const LEAVING_TTL_MS = 5_000;

/** The other pods that are shutting down, as they announced it themselves. */
export class LeavingPods {
  readonly #pods = new Map<string, { announcedMs: number; hasCalls: boolean }>();
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** `hasCalls`: the pod still has calls, and needs the votes of others to act for them. */
  add(pod: string, hasCalls: boolean): void {
    this.#pods.set(pod, { announcedMs: this.#monotonicMs(), hasCalls });
  }

  /** The pod died; its next process has announced nothing. */
  remove(pod: string): void {
    this.#pods.delete(pod);
  }

  has(pod: string): boolean {
    return this.#current().some(([name]) => name === pod);
  }

  /** Whether any of them still has calls. */
  haveCalls(): boolean {
    return this.#current().some(([, { hasCalls }]) => hasCalls);
  }

  #current(): [string, { hasCalls: boolean }][] {
    const nowMs = this.#monotonicMs();
    return [...this.#pods].filter(([, { announcedMs }]) => nowMs - announcedMs < LEAVING_TTL_MS);
  }
}
