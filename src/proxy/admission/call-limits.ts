import type { ProxyConfig } from '../../schema/proxy-config.ts';
import { TokenBucket } from '../../common/token-bucket.ts';
import type { CallSources } from './call-sources.ts';
import type { LimitedCalls } from './limited-calls.ts';
import type { Flow } from '../transport/flow.ts';
import type { Transports } from '../transport/transports.ts';
import { SourceTable } from '../base/source-table.ts';

/** The burst that a rate allows: the number of calls in this time, in ms. */
const BURST_MS = 1_000;
/** The rate that a congested pod still accepts. The cause may be a flood of other datagrams, which must not stop all calls. */
export const CONGESTED_CALLS_PER_SECOND = 100;

/** Methods that count towards the limits of routes and targets, and that of a congested pod. */
const LIMITED: ReadonlySet<string> = new Set(['INVITE', 'MESSAGE']);
/** Methods that begin a dialog. Others count only towards the rates. */
const LASTING: ReadonlySet<string> = new Set(['INVITE', 'SUBSCRIBE', 'REFER']);

/** Limits of one source, route or target; without a number there is none. */
export interface CallLimit {
  /**
   * Key of the route or name of the target, whose calls are counted on all pods. Absent for a source, whose calls each pod counts by
   * itself.
   */
  key?: string;
  maxCalls?: number;
  callsPerSecond?: number;
}

/** The limit of a meter, as in `rehome_drops_total`. */
export type MeterReason = 'source_call_limit' | 'route_call_limit' | 'target_call_limit';

/** The limit that a call would exceed. */
type LimitReason = MeterReason | 'overload';

/** Counts the calls of one source, route or target against its limits. */
export class CallMeter {
  readonly reason: MeterReason;
  readonly key: string | undefined;
  readonly #maxCalls: number;
  readonly #rate: TokenBucket | undefined;
  #calls = 0;

  constructor(reason: MeterReason, { callsPerSecond, key, maxCalls = Infinity }: CallLimit) {
    this.reason = reason;
    this.key = key;
    this.#maxCalls = maxCalls;
    this.#rate = callsPerSecond === undefined ? undefined : new TokenBucket(callsPerSecond, 0, BURST_MS);
  }

  /** `calls`: how many there are, if others count them. */
  hasRoom(nowMs: number, calls = this.#calls): boolean {
    return calls < this.#maxCalls && this.#rate?.has(nowMs) !== false;
  }

  /** Counts a new call until {@link leave}. */
  enter(nowMs: number): void {
    this.#calls++;
    this.spend(nowMs);
  }

  /** Counts a request towards the rate only. */
  spend(nowMs: number): void {
    this.#rate?.take(nowMs);
  }

  leave(): void {
    this.#calls--;
  }
}

/** Dependencies of `CallLimits`. */
export interface CallLimitsParts {
  readonly config: Pick<ProxyConfig, 'limits'>;
  readonly limitedCalls: Pick<LimitedCalls, 'countOf'>;
  readonly sources: Pick<CallSources, 'isNamed'>;
  readonly transports: Pick<Transports, 'isCongested'>;
}

/** Decides whether sources, routes, targets and the pod itself have room for another call. */
export class CallLimits {
  readonly #limit: CallLimit;
  readonly #named: Pick<CallSources, 'isNamed'>;
  readonly #nowMs: () => number;
  readonly #limited: Pick<LimitedCalls, 'countOf'>;
  readonly #transports: Pick<Transports, 'isCongested'>;
  readonly #sources = new SourceTable<CallMeter>();
  readonly #overload = new TokenBucket(CONGESTED_CALLS_PER_SECOND, 0, BURST_MS);

  constructor(
    { config: { limits }, limitedCalls, sources, transports }: CallLimitsParts,
    nowMs: () => number,
  ) {
    this.#limit = { maxCalls: limits.callsPerSource, callsPerSecond: limits.callsPerSecondPerSource };
    this.#named = sources;
    this.#limited = limitedCalls;
    this.#transports = transports;
    this.#nowMs = nowMs;
  }

  /**
   * Counts a request outside dialogs against the limits of its source, its route and the pod. Returns the function that ends its count, or the
   * limit that it would exceed.
   */
  enter(method: string, flow: Flow, ofRoute: readonly CallMeter[]): (() => void) | LimitReason {
    const nowMs = this.#nowMs();
    const meters = [...this.#ofSource(flow), ...(LIMITED.has(method) ? ofRoute : [])];
    const full = meters.find((meter) => !this.#hasRoom(meter, method, nowMs));
    if (full) return full.reason;
    if (LIMITED.has(method) && !this.#passesOverloadLimit(nowMs)) {
      // This rejection keeps a transaction for 32 s, so the rates must limit it as they limit calls.
      for (const meter of meters) meter.spend(nowMs);
      return 'overload';
    }
    for (const meter of meters) meter.enter(nowMs);
    return () => {
      for (const meter of meters) meter.leave();
    };
  }

  /**
   * Whether a further target has room for a request that an earlier one could not take. `ofRoute` are the meters of the route to the
   * further target; the route itself has counted the request already. The request counts towards the rate of the target.
   */
  enterFurther(method: string, ofRoute: readonly CallMeter[]): boolean {
    const nowMs = this.#nowMs();
    const meters = ofRoute.filter(({ reason }) => LIMITED.has(method) && reason === 'target_call_limit');
    if (!meters.every((meter) => this.#hasRoom(meter, method, nowMs))) return false;
    for (const meter of meters) meter.spend(nowMs);
    return true;
  }

  /** Whether the pod takes another call. A congested pod counts it towards its rate. */
  #passesOverloadLimit(nowMs: number): boolean {
    if (!this.#transports.isCongested()) return true;
    if (!this.#overload.has(nowMs)) return false;
    this.#overload.take(nowMs);
    return true;
  }

  /** The calls of routes and targets count on all pods. */
  #hasRoom(meter: CallMeter, method: string, nowMs: number): boolean {
    if (!LASTING.has(method)) return meter.hasRoom(nowMs, 0);
    return meter.hasRoom(nowMs, meter.key === undefined ? undefined : this.#limited.countOf(meter.key));
  }

  /** Sources that the config names have no limit. */
  #ofSource(flow: Flow): CallMeter[] {
    if (this.#named.isNamed(flow)) return [];
    return [this.#sources.use(flow.address, () => new CallMeter('source_call_limit', this.#limit))];
  }
}
