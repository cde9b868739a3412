import type { ContainerProbe } from '../../../src/kube/objects.ts';

/** Kubernetes has 10; local pods start and stop within seconds. */
const DEFAULT_PERIOD_SECONDS = 1;
const DEFAULT_FAILURES = 3;
const DEFAULT_SUCCESSES = 1;

/** The state that a probe found: it changes after enough contrary answers in a row. */
export class ProbeVerdict {
  readonly #probe: ContainerProbe;
  #good: boolean;
  /** Contrary answers in a row. */
  #against = 0;

  /** `good` is the state before the first answer. */
  constructor(probe: ContainerProbe, good: boolean) {
    this.#probe = probe;
    this.#good = good;
  }

  get good(): boolean {
    return this.#good;
  }

  get periodMs(): number {
    return (this.#probe.periodSeconds ?? DEFAULT_PERIOD_SECONDS) * 1000;
  }

  /** Counts one answer; true if it changed the state. */
  note(success: boolean): boolean {
    if (success === this.#good) {
      this.#against = 0;
      return false;
    }
    this.#against += 1;
    if (this.#against < this.#threshold(success)) return false;
    this.#against = 0;
    this.#good = success;
    return true;
  }

  #threshold(success: boolean): number {
    if (success) return this.#probe.successThreshold ?? DEFAULT_SUCCESSES;
    return this.#probe.failureThreshold ?? DEFAULT_FAILURES;
  }
}
