import { BoundedMap } from '../../common/bounded-map.ts';
import type { ServiceState } from '../../policy/reach/stepping-back.ts';

/** How long the announcement of a pod is valid, in ms; the pod repeats it more often. */
const TTL_MS = 5_000;

/** Which pods have stepped back, because they cannot reach what the others reach (protocol §12). */
export class ServiceStates {
  /** Why this pod has stepped back; undefined if it has not. */
  reason: string | undefined;
  readonly #others: BoundedMap<string, ServiceState>;

  constructor(nowMs: () => number) {
    this.#others = new BoundedMap({ age: { ms: TTL_MS, nowMs } });
  }

  learn(pod: string, serviceState: ServiceState): void {
    this.#others.set(pod, serviceState);
  }

  /** Whether this pod or another one has stepped back, or is about to. */
  get isAnyOut(): boolean {
    return (
      this.reason !== undefined || [...this.#others].some(([, serviceState]) => serviceState !== 'serving')
    );
  }

  /** What another pod has announced. */
  of(pod: string): ServiceState {
    return this.#others.get(pod) ?? 'serving';
  }
}
