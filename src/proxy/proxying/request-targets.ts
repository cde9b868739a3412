import type { LegStart } from '../../dialog/call-start.ts';
import type { SipMessage } from '../../sip/index.ts';
import type { CallLimits } from '../admission/call-limits.ts';
import type { LimitReports } from '../base/limit-reports.ts';
import type { Addressee, Destinations } from '../routes/destinations.ts';
import type { Destination } from '../routes/next-hop.ts';
import type { Route } from '../routes/routes.ts';
import { SENDER_TIMEOUT_MS } from '../transactions/handles.ts';

/** Dependencies of `RequestTargets`. */
export interface RequestTargetParts {
  readonly callLimits: CallLimits;
  readonly destinations: Destinations;
  readonly limitReports: LimitReports;
}

/**
 * Where a request outside dialogs is sent: the addresses of its target in order, then the further targets of its route, each
 * once. Those that are down come last.
 */
export class RequestTargets {
  readonly #parts: RequestTargetParts;
  readonly #request: SipMessage;
  readonly #down: Destination[] = [];
  readonly #nowMs: () => number;
  readonly #untilMs: number;
  #route: Route | undefined;
  #current: Destination;
  #nextAddress = 0;

  constructor(
    parts: RequestTargetParts,
    request: SipMessage,
    { addressee, destination }: { addressee: Addressee; destination: Destination },
    nowMs: () => number,
  ) {
    this.#nowMs = nowMs;
    this.#untilMs = request.method === 'INVITE' ? Infinity : nowMs() + SENDER_TIMEOUT_MS;
    this.#parts = parts;
    this.#request = request;
    this.#route = addressee.kind === 'route' ? addressee.route : undefined;
    this.#current = destination;
  }

  get current(): Destination {
    return this.#current;
  }

  /** Whether there is another address, or a target that may have room. */
  get hasNext(): boolean {
    return this.#hasAddress || this.#down.length > 0 || this.#route?.next !== undefined;
  }

  get #hasAddress(): boolean {
    return this.#nextAddress < this.#current.hops.length;
  }

  /** Undefined if this target has no other address, or the sender has given up. */
  nextAddress(): LegStart | undefined {
    return this.#isOver ? undefined : this.#current.hops[this.#nextAddress++];
  }

  get #isOver(): boolean {
    return this.#nowMs() >= this.#untilMs;
  }

  /** Leaves the first target for later if it is down. */
  avoidDown(): void {
    if (this.#current.isDown !== true) return;
    this.#down.push(this.#current);
    this.turn();
  }

  /** Turns to the next target; false if there is none. */
  turn(): boolean {
    if (this.#isOver) return false;
    let next = this.#further();
    for (; next?.isDown === true; next = this.#further()) this.#down.push(next);
    next ??= this.#down.shift();
    if (!next) return false;
    this.#current = next;
    this.#nextAddress = 0;
    return true;
  }

  /**
   * Whether the request goes on after this final response: to the next address after a 408 or 503, and to the next target
   * after any 5xx. `hasRung`: a callee has rung, who must not ring again after a 408, or at another target.
   */
  goesOnAfter(status: number, hasRung = false): boolean {
    const isTimeout = status === 408 && !hasRung;
    if ((isTimeout || status === 503) && this.#hasAddress) return true;
    return (isTimeout || (status >= 500 && status < 600 && !hasRung)) && this.turn();
  }

  /** The next target of the route that has room. */
  #further(): Destination | undefined {
    const { callLimits, destinations, limitReports } = this.#parts;
    const former = this.#route;
    let route = former?.next;
    while (route && !callLimits.enterFurther(this.#request.method, route.meters)) route = route.next;
    if (former && route) limitReports.targetFailed(former.target, route.target);
    this.#route = route;
    return route && destinations.atRoute(route, this.#request);
  }
}
