import { beginsSubscription } from '../../../dialog/record/subscription.ts';
import { isReferred } from '../../../policy/replacement/referred-headers.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { SipMessage } from '../../../sip/index.ts';
import { limitKeyOf } from '../../base/accounts/accounts.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { RefusalRule } from '../../base/refusal-rules.ts';
import type { Runtime } from '../../base/runtime.ts';
import { limitKeysOf } from '../../calls/call-table.ts';
import { tracedBlockOf } from '../../routing/routes/blocked-targets.ts';
import type { Addressee } from '../../routing/destinations.ts';
import type { RouteAnswer } from '../../routing/routes/route-answer.ts';
import type { Route, RouteTable } from '../../routing/routes/routes.ts';
import type { StopChoice, TargetChooser } from '../../routing/routes/target-chooser.ts';
import type { Flow } from '../../transport/flow.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import { bookingOf, targetOf, type Booking } from './bookings.ts';
import type { CallLimits, Demand } from './call-limits.ts';
import type { Permitted } from './permits.ts';

// Every request outside dialogs takes three steps, whoever has written it and however its callee was found:
//
//   the routes and their blocks -> Permitted -> the limits -> Counted -> the services of the route -> Admitted
//
// Each step takes the result of the one before, and the dialler takes only `Admitted`. The results carry the private
// symbol `STEP`, so no other file can create one and skip a step.
const STEP: unique symbol = Symbol('step');

/** A request outside dialogs that the routes permit. */
export interface Applicant {
  readonly addressee: Permitted;
  readonly request: SipMessage;
  readonly flow: Flow;
  /** The call has rung at a pod that has died, and was within its limits there. */
  readonly wasCounted?: boolean;
}

/** A request that counts towards its limits until `left` is called. */
export interface Counted extends Applicant {
  readonly [STEP]: 'counted';
  readonly left: () => void;
}

/** A request that has passed all rules of its sender. */
export interface Admitted {
  readonly [STEP]: 'admitted';
  readonly addressee: Addressee;
  readonly booking?: Booking;
}

/** Concludes the admission. Call it just before dialling, since other calls may begin while a request waits. */
export type Verdict = () => Admitted | RouteAnswer;

export interface AdmissionParts {
  readonly callLimits: CallLimits;
  readonly chooser: TargetChooser;
  readonly config: ProxyConfig;
  readonly knownTargets: KnownTargets;
  readonly limitReports: LimitReports;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
  readonly subscriptionLimits: CallLimits;
}

/** Applies the limits and services of its sender to each new request. */
export class Admission {
  readonly #parts: AdmissionParts;

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
  }

  /**
   * Counts a request against its limits, at the first target of its route that has room. If there is no room, returns
   * the limit that is exceeded.
   */
  count(applicant: Applicant): Counted | RefusalRule {
    const { callLimits, limitReports, subscriptionLimits } = this.#parts;
    const { addressee, flow, request, wasCounted = false } = applicant;
    if (this.#isSenderFull(applicant)) return 'target_call_limit';
    const limits = beginsSubscription(request) ? subscriptionLimits : callLimits;
    const left = wasCounted
      ? (): void => undefined
      : limits.enter(request.method, flow, this.#demandOf(applicant));
    if (typeof left === 'function') return { addressee, flow, left, request, wasCounted, [STEP]: 'counted' };
    if (left === 'target_call_limit' && addressee.kind === 'route') {
      const { next, target } = addressee.route;
      limitReports.targetFull(target, next?.target);
      if (next) return this.count({ ...applicant, addressee: { kind: 'route', route: next } });
    }
    limitReports.add(left, flow.address);
    return left;
  }

  /**
   * Asks the services of the route, such as hooks and redirect servers. Calls `use` exactly once, immediately or later.
   */
  ask(counted: Counted, use: (verdict: Verdict) => void): StopChoice | undefined {
    const { addressee, flow, request } = counted;
    if (!addressee.route) {
      use(() => this.#conclude(counted, undefined));
      return undefined;
    }
    let isChosen = false;
    const asked = addressee.kind === 'route' ? request : addressee.judged;
    return this.#parts.chooser.choose(addressee.route, asked, flow, (choice) => {
      if (isChosen) return;
      isChosen = true;
      use(() => (choice.kind === 'refusal' ? choice.answer : this.#conclude(counted, choice.route)));
    });
  }

  /**
   * The room that a request needs. A call that replaces another one may use that call's place, so that a full trunk can
   * still transfer. An account's own INVITE does not get this for the account's limit, since a callee that ignores
   * Replaces would keep both calls.
   */
  #demandOf({ addressee, flow }: Applicant): Demand {
    if (addressee.kind === 'route') return addressee.route;
    const { replaces, route } = addressee;
    const meters = [route?.origin.meter, this.#parts.routes.meterOf(targetOf(addressee))];
    const held = addressee.kind === 'endpoint' && replaces ? limitKeysOf(addressee.record) : [];
    return {
      meters: meters.filter((meter) => meter !== undefined),
      freed: held.filter((key) => replaces === 'transfer' || key !== limitKeyOf(flow.login ?? '')),
    };
  }

  /**
   * Whether the target that sends an INVITE has reached its `maxCalls`. The call of a transfer is exempt, since it
   * takes no channel of its referrer.
   */
  #isSenderFull(applicant: Applicant): boolean {
    const { callLimits, knownTargets, limitReports } = this.#parts;
    const { flow, request, wasCounted } = applicant;
    if (!knownTargets.hasTenants || request.method !== 'INVITE' || wasCounted || isReferred(request))
      return false;
    const sender = knownTargets.senderOf(request, flow);
    if (!sender || callLimits.senderHasRoom(sender, this.#demandOf(applicant))) return false;
    limitReports.targetFull(sender.name, undefined);
    limitReports.add('target_call_limit', flow.address);
    return true;
  }

  #conclude(counted: Counted, chosen: Route | undefined): Admitted | RouteAnswer {
    const { addressee, flow, request, wasCounted } = counted;
    const demand = this.#demandOf(counted);
    const chosenBy = chosen?.chosenBy ?? '';
    if (!this.#parts.callLimits.accountHasRoom(request.method, flow, demand) && !wasCounted)
      return { status: 503, rule: 'account_call_limit', chosenBy };
    if (this.#isSenderFull(counted)) return { status: 503, rule: 'target_call_limit', chosenBy };
    if (addressee.kind === 'route')
      return this.#toOpenTarget(counted, addressee.route, chosen ?? addressee.route);
    if (!this.#stillHasRoom(counted, demand)) return { status: 503, rule: 'target_call_limit', chosenBy };
    const booking = bookingOf(this.#parts, addressee, chosen);
    return booking
      ? { [STEP]: 'admitted', addressee, booking }
      : { status: 403, rule: 'forbidden_callee', chosenBy };
  }

  /**
   * Admits a request to the first chosen target that has room and may get the number. The route's `own` target has
   * counted the request already.
   */
  #toOpenTarget(counted: Counted, own: Route, chosen: Route): Admitted | RouteAnswer {
    const { decisions } = this.#parts.runtime;
    let firstBlock: RouteAnswer | undefined;
    let isFull = false;
    for (let route: Route | undefined = chosen; route; route = route.next) {
      const block = tracedBlockOf(route, counted.request, decisions);
      firstBlock ??= block;
      if (block) continue;
      if (this.#enter(counted, own, route)) {
        if (route !== own)
          decisions.aboutRequest(
            counted.request,
            'route',
            `${route.chosenBy} leads to target ${route.target}`,
          );
        return { [STEP]: 'admitted', addressee: { kind: 'route', route } };
      }
      isFull = true;
    }
    return firstBlock && !isFull
      ? firstBlock
      : { status: 503, rule: 'target_call_limit', chosenBy: chosen.chosenBy };
  }

  #enter(counted: Counted, own: Route, route: Route): boolean {
    if (!this.#stillHasRoom(counted, route)) return false;
    return (
      route.target === own.target || this.#parts.callLimits.enterFurther(counted.request.method, route.meters)
    );
  }

  #stillHasRoom({ request, wasCounted }: Counted, demand: Demand): boolean {
    return wasCounted === true || this.#parts.callLimits.stillHasRoom(request.method, demand);
  }
}
