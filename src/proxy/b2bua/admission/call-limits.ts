import type { ProxyConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
import { limitKeyOf, type Accounts } from '../../base/accounts/accounts.ts';
import { SourceTable } from '../../base/source-table.ts';
import { type MeterReason, CallMeter } from '../../routing/routes/call-meter.ts';
import type { Route } from '../../routing/routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';
import type { CallSources } from './call-sources.ts';
import type { LimitedCalls } from './limited-calls.ts';
import type { SharedRates } from './shared-rates.ts';

/** Methods that count towards the limits of routes and targets. */
const LIMITED: ReadonlySet<string> = new Set(['INVITE', 'MESSAGE']);
/** Methods that begin a dialog. Others count only towards the rates. */
const LASTING: ReadonlySet<string> = new Set(['INVITE', 'SUBSCRIBE', 'REFER']);

/** The limit that a call would exceed. */
type LimitReason = MeterReason | 'account_call_limit';

/** The room that a request needs. */
export interface Demand {
  /** An emergency call needs no room at its account or its sender. */
  readonly isEmergency?: boolean;
  /** The meters of the request's route and target. */
  readonly meters: readonly CallMeter[];
  /** The routes, targets and accounts at which it takes the place of another call. */
  readonly freed?: readonly string[];
}

export interface CallLimitsParts {
  readonly accounts: Accounts;
  readonly config: ProxyConfig;
  readonly limitedCalls: LimitedCalls;
  readonly monotonicMs: () => number;
  readonly sharedRates: SharedRates;
  readonly sources: CallSources;
}

/** Decides whether sources, accounts, routes and targets have room for another call. */
export class CallLimits {
  readonly #parts: CallLimitsParts;
  readonly #sources = new SourceTable<CallMeter>();

  constructor(parts: CallLimitsParts) {
    this.#parts = parts;
  }

  /**
   * Counts a request outside dialogs against the limits of its source and its route. Returns the function that ends its count, or the
   * limit that it would exceed.
   */
  enter(method: string, flow: Flow, demand: Demand): (() => void) | LimitReason {
    if (!this.accountHasRoom(method, flow, demand)) return 'account_call_limit';
    const nowMs = this.#parts.monotonicMs();
    const meters = this.#metersOf(method, flow, demand, nowMs);
    const full = meters.find((meter) => !this.#hasRoom(meter, method, nowMs, { demand, flow }));
    if (full) return full.reason;
    for (const meter of meters) {
      meter.enter(nowMs);
      this.#parts.sharedRates.note(meter);
    }
    const isForwarded = flow.via !== undefined && method === 'INVITE' && !this.#parts.sources.isNamed(flow);
    return leaving(meters, isForwarded ? this.#parts.limitedCalls.countForwarded(flow.address) : undefined);
  }

  /** Whether the limits of a call hold if another pod takes it. This pod would not learn that the call has used a further target's rate. */
  mayPassOn(flow: Flow, route: Route): boolean {
    for (let further = route.next; further; further = further.next)
      if (ofTarget('INVITE', further.meters).some(({ hasOwnRate }) => hasOwnRate)) return false;
    const nowMs = this.#parts.monotonicMs();
    return this.#metersOf('INVITE', flow, route, nowMs).every((meter) =>
      this.#hasRoom(meter, 'INVITE', nowMs, { demand: route, flow }),
    );
  }

  /** Counts a call that goes to another pod towards the rates of this one, so that passing it on does not raise them. */
  passOn(flow: Flow, demand: Demand): void {
    const nowMs = this.#parts.monotonicMs();
    for (const meter of this.#metersOf('INVITE', flow, demand, nowMs)) meter.spendOwn(nowMs);
  }

  /**
   * Whether a further target has room for a request that an earlier one could not take. `ofRoute` are the meters of the route to the
   * further target; the route itself has counted the request already. The request counts towards the rate of the target.
   */
  enterFurther(method: string, ofRoute: readonly CallMeter[]): boolean {
    if (!this.hasRoomFurther(method, ofRoute)) return false;
    for (const meter of ofTarget(method, ofRoute)) {
      meter.spend(this.#parts.monotonicMs());
      this.#parts.sharedRates.note(meter);
    }
    return true;
  }

  /** Whether the account of a sender may begin another call, on any pod. */
  accountHasRoom(method: string, flow: Flow, demand: Demand): boolean {
    const account =
      method === 'INVITE' && demand.isEmergency !== true ? this.#parts.accounts.of(flow) : undefined;
    return (
      account?.maxCalls === undefined || this.#countOf(limitKeyOf(account.name), demand) < account.maxCalls
    );
  }

  /**
   * Whether a target with `sources` may begin another call. Only `maxCalls` applies, since its rates are for calls to
   * it.
   */
  senderHasRoom({ maxCalls = Infinity, name, sources }: TargetConfig, demand: Demand): boolean {
    return sources === undefined || demand.isEmergency === true || this.#countOf(name, demand) < maxCalls;
  }

  /** Whether {@link enterFurther} would succeed now. */
  hasRoomFurther(method: string, ofRoute: readonly CallMeter[]): boolean {
    return ofTarget(method, ofRoute).every((meter) =>
      this.#hasRoom(meter, method, this.#parts.monotonicMs()),
    );
  }

  /** Whether a request that has entered these meters still has room: other calls may have begun while it waited. */
  stillHasRoom(method: string, demand: Demand): boolean {
    if (!LIMITED.has(method) || !LASTING.has(method)) return true;
    return !demand.meters.some((meter) => meter.isFull(this.#countOf(meter.key ?? '', demand)));
  }

  #countOf(key: string, demand: Demand | undefined): number {
    return this.#parts.limitedCalls.countOf(key) - Number(demand?.freed?.includes(key) === true);
  }

  /**
   * Whether a meter has room for a request. For routes and targets, the calls on all pods count. For a source, so do the calls that pods
   * have forwarded.
   */
  #hasRoom(meter: CallMeter, method: string, nowMs: number, of?: { demand: Demand; flow: Flow }): boolean {
    if (!LASTING.has(method)) return meter.hasRoom(nowMs, 0);
    if (meter.key !== undefined) return meter.hasRoom(nowMs, this.#countOf(meter.key, of?.demand));
    const elsewhere = of && method === 'INVITE' ? this.#parts.limitedCalls.forwardedOf(of.flow.address) : 0;
    return meter.hasRoom(nowMs, meter.calls + elsewhere);
  }

  #metersOf(method: string, flow: Flow, demand: Demand, nowMs: number): CallMeter[] {
    return [...this.#ofSource(flow, nowMs), ...(LIMITED.has(method) ? demand.meters : [])];
  }

  /** The meter of a request's source address, or no meter for a source that the config names, which has no limit. */
  #ofSource(flow: Flow, nowMs: number): CallMeter[] {
    if (this.#parts.sources.isNamed(flow)) return [];
    const { callsPerSecondPerSource: callsPerSecond, callsPerSource: maxCalls } = this.#parts.config.limits;
    const limit = { callsPerSecond, maxCalls };
    const meter = this.#sources.use(flow.address, () => new CallMeter('source_call_limit', limit));
    meter.adjust(limit, nowMs);
    return [meter];
  }
}

/** The function that ends the counts of a request. It lives as long as the call, so it must not keep the request's flow. */
function leaving(meters: readonly CallMeter[], also: (() => void) | undefined): () => void {
  return () => {
    for (const meter of meters) meter.leave();
    also?.();
  };
}

/** Of the meters of a route, those of its target that count such a request. */
function ofTarget(method: string, ofRoute: readonly CallMeter[]): CallMeter[] {
  return ofRoute.filter(({ reason }) => LIMITED.has(method) && reason === 'target_call_limit');
}
