import { TokenBucket } from '../../../common/token-bucket.ts';

/** The burst that a rate allows: the number of calls in this time, in ms. */
export const BURST_MS = 1_000;

/** Limits of one source, route or target; without a number there is none. */
export interface CallLimit {
  /**
   * Key of the route or name of the target, whose calls are counted on all pods. Absent for a source, whose calls each pod counts by
   * itself.
   */
  key?: string;
  maxCalls?: number;
  callsPerSecond?: number;
  clusterCallsPerSecond?: number;
}

/** The limit of a meter, as in `rehome_drops_total`. */
export type MeterReason = 'source_call_limit' | 'route_call_limit' | 'target_call_limit';

/** Counts the calls of one source, route or target against its limits. */
export class CallMeter {
  readonly reason: MeterReason;
  readonly key: string | undefined;
  #maxCalls: number;
  readonly #rate: TokenBucket | undefined;
  readonly #clusterRate: TokenBucket | undefined;
  #calls = 0;

  constructor(
    reason: MeterReason,
    { callsPerSecond, clusterCallsPerSecond, key, maxCalls = Infinity }: CallLimit,
  ) {
    this.reason = reason;
    this.key = key;
    this.#maxCalls = maxCalls;
    this.#rate = bucketFor(callsPerSecond);
    this.#clusterRate = bucketFor(clusterCallsPerSecond);
  }

  get hasLimit(): boolean {
    return this.#maxCalls < Infinity || this.hasOwnRate || this.hasClusterRate;
  }

  /** The calls that have entered and not left. */
  get calls(): number {
    return this.#calls;
  }

  /** Whether it has a rate that each pod counts by itself. */
  get hasOwnRate(): boolean {
    return this.#rate !== undefined;
  }

  /** Whether the other pods have to learn of each call. */
  get hasClusterRate(): boolean {
    return this.#clusterRate !== undefined;
  }

  /** Changes `maxCalls` and `callsPerSecond` of a meter that has both. Its counts stay. */
  adjust(
    { callsPerSecond, maxCalls }: Required<Pick<CallLimit, 'callsPerSecond' | 'maxCalls'>>,
    nowMs: number,
  ): void {
    this.#maxCalls = maxCalls;
    this.#rate?.adjust(callsPerSecond, nowMs, BURST_MS);
  }

  /** Whether another call fits all limits. `calls` replaces the meter's own count if the calls are counted elsewhere. */
  hasRoom(nowMs: number, calls = this.#calls): boolean {
    return !this.isFull(calls) && this.#rate?.has(nowMs) !== false && this.#clusterRate?.has(nowMs) !== false;
  }

  /** Whether so many calls leave no room for another one, whatever the rate. */
  isFull(calls: number): boolean {
    return calls >= this.#maxCalls;
  }

  /** Counts a new call until {@link leave}. */
  enter(nowMs: number): void {
    this.#calls++;
    this.spend(nowMs);
  }

  /** Counts a request towards the rate only. */
  spend(nowMs: number): void {
    this.spendOwn(nowMs);
    this.#clusterRate?.take(nowMs);
  }

  /** Counts a request towards the rate of this pod, but not towards that of the cluster. */
  spendOwn(nowMs: number): void {
    this.#rate?.take(nowMs);
  }

  /**
   * Counts calls of another pod towards the rate of the cluster. At most one burst for each other pod is counted, since
   * more can only come from stale reports, as after a stall.
   */
  deduct(calls: number, otherPods: number, nowMs: number): void {
    this.#clusterRate?.deduct(calls, otherPods, nowMs);
  }

  leave(): void {
    this.#calls--;
  }
}

function bucketFor(perSecond: number | undefined): TokenBucket | undefined {
  return perSecond === undefined ? undefined : new TokenBucket(perSecond, 0, BURST_MS);
}
