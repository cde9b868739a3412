// Chooses the next address for a request outside dialogs after each failure: among the addresses of a target, the
// Contacts of redirects, and the further targets of the route. It sends nothing itself.

import type { CalleeStart } from '../../../dialog/record/call-start.ts';
import type { PeerAddress } from '../../../dialog/record/record.ts';
import { relayedStatus } from '../../../dialog/messages/unavailable.ts';
import { isdnCauseOf } from '../../../dialog/record/billing.ts';
import { listsResponse } from '../../../schema/routing/next-on.ts';
import type { SipMessage } from '../../../sip/index.ts';
import type { Admitted } from '../admission/admission.ts';
import type { CallLimits } from '../admission/call-limits.ts';
import type { Diagnoses } from '../../cdr/diagnosis/diagnoses.ts';
import type { LimitReports } from '../../base/limit-reports.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { TriedServer } from '../../cluster/server-messages.ts';
import { tracedBlockOf } from '../../routing/routes/blocked-targets.ts';
import type { Challenges } from '../../routing/targets/challenges.ts';
import type { Destinations, RoutedDestination } from '../../routing/destinations.ts';
import type { BalancedHop, Balancing, Destination } from '../../routing/next-hop/next-hop.ts';
import { withoutBlockedContacts } from '../../routing/passed-addresses.ts';
import { rewritingSteps } from '../../routing/routes/number-steps.ts';
import { alongRoute, type Recipient, type Route, type RouteTable } from '../../routing/routes/routes.ts';
import { shiftedLimits, type TimeLimits } from '../../routing/routes/time-limits.ts';
import { SENDER_TIMEOUT_MS } from '../../transactions/handles.ts';
import { mayFollow, Redirects } from './redirects.ts';

/** A destination, and the route to its target; a phone or the endpoint of a call has none. */
interface Stop {
  readonly route: Route | undefined;
  readonly destination: Destination;
}

/** Why a request leaves a target. */
type TurnCause = 'failed' | 'full';

export interface TargetsStart {
  readonly admitted: Admitted;
  readonly destination: Destination;
  readonly isResumed: boolean;
}

export interface RequestTargetsParts {
  readonly callLimits: CallLimits;
  readonly challenges: Challenges;
  readonly destinations: Destinations;
  readonly diagnoses: Diagnoses;
  readonly limitReports: LimitReports;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
}

/**
 * Where a request outside dialogs is sent: the addresses of its target in order, then the further targets of its route, each
 * once. Those that are down come last. The Contacts of a redirect take the place of the target that has sent it. A request
 * that answers a challenge goes on where the one without credentials has stopped.
 */
export class RequestTargets {
  readonly #parts: RequestTargetsParts;
  readonly #request: SipMessage;
  readonly #down: Stop[] = [];
  readonly #nowMs: () => number;
  readonly #untilMs: number;
  /**
   * The servers that an earlier search has tried. Set if the request answers a challenge from the last of them, or was
   * ringing there when its pod died.
   */
  readonly #triedBefore: readonly TriedServer[] | undefined;
  /** The addresses that have got this request, except those that have redirected it. */
  readonly #sentTo: CalleeStart[] = [];
  /** The last of the route's own targets that was looked at. */
  #route: Route | undefined;
  #current: Stop;
  /** The address that has got this request last. */
  #last: CalleeStart | undefined;
  #nextAddress = 0;
  /** The addresses that `balancing` of the current target has chosen. */
  #tried: PeerAddress[] = [];
  #redirects: Redirects | undefined;
  #hasRung = false;
  /** Whether the first target, or one that has been tried, has `timeouts`. */
  hasTimeouts: boolean;

  constructor(
    parts: RequestTargetsParts,
    request: SipMessage,
    { admitted: { addressee, booking }, destination, isResumed }: TargetsStart,
    nowMs: () => number,
  ) {
    this.#nowMs = nowMs;
    this.#untilMs = request.method === 'INVITE' ? Infinity : nowMs() + SENDER_TIMEOUT_MS;
    this.#parts = parts;
    this.#request = request;
    this.#route = addressee.kind === 'route' ? addressee.route : undefined;
    this.#current = {
      route: this.#route,
      destination: booking ? { ...destination, ...booking } : destination,
    };
    this.hasTimeouts = this.#route?.timeouts !== undefined;
    this.#triedBefore = this.#route && parts.challenges.take(request, isResumed);
  }

  get current(): Destination {
    return this.#current.destination;
  }

  /** Whether a callee has rung, who must not ring again after a timeout, or at another target. */
  get hasRung(): boolean {
    return this.#hasRung;
  }

  noteRinging(): void {
    this.#hasRung = true;
  }

  /**
   * By when an address that gets the call now has to ring and to answer. Time that it has used up at a pod that has
   * died is deducted.
   */
  limitsAt(address: CalleeStart): TimeLimits | undefined {
    const timeouts = this.#current.route?.timeouts;
    if (!timeouts) return undefined;
    this.hasTimeouts = true;
    const { answerMs, ringingMs } = shiftedLimits(timeouts, this.#nowMs());
    const last = this.#triedBefore?.at(-1);
    const former: TimeLimits = last && last.target === address.target && isAmong([last], address) ? last : {};
    return { ringingMs: former.ringingMs ?? ringingMs, answerMs: former.answerMs ?? answerMs };
  }

  /** Notes that a limit in `timeouts` has run out, after which another phone may ring. */
  noteTimeout(): void {
    this.#hasRung = false;
  }

  /** Whether the request could go elsewhere now. Only then is a silent address given up before its transaction ends. */
  get hasNext(): boolean {
    if (this.#hasRung) return false;
    if (this.#hasAddress || this.#down.some(({ destination }) => destination.hops.length > 0)) return true;
    const isOpen = ({ destination, route }: RoutedDestination): boolean =>
      destination.hops.length > 0 && this.#hasRoom(route);
    if (this.#redirects?.waiting.some(isOpen) === true) return true;
    for (let route = this.#route?.next; route; route = route.next)
      if (isOpen({ route, destination: this.#parts.destinations.atRoute(route, this.#request) })) return true;
    return false;
  }

  get #hasAddress(): boolean {
    const { balancing } = this;
    return balancing ? balancing.next(this.#tried).hop !== undefined : this.#openAddress >= 0;
  }

  /** The index of the next address; -1 for none. A request for an endpoint of a call also goes to a server that drains. */
  get #openAddress(): number {
    const isOpen = (hop: CalleeStart): boolean => !this.#route || !this.#parts.destinations.isClosed(hop);
    return this.current.hops.findIndex((hop, index) => index >= this.#nextAddress && isOpen(hop));
  }

  /** Takes the next address of the current target; undefined if there is none, or the sender has given up. */
  nextAddress(): CalleeStart | undefined {
    const index = this.#openAddress;
    const hop = this.current.hops[index];
    if (this.#isOver || !hop) return undefined;
    this.#nextAddress = index + 1;
    this.#noteSent(hop);
    return hop;
  }

  /** Set if the next address of this target depends on the calls of its servers, so that {@link nextBalanced} has to choose it. */
  get balancing(): Balancing | undefined {
    return this.#nextAddress === Infinity ? undefined : this.current.balancing;
  }

  nextBalanced(balancing: Balancing): BalancedHop {
    const next = balancing.next(this.#tried);
    if (!next.hop) return next;
    this.#tried.push(next.hop.peer);
    this.#noteSent(next.hop);
    return next;
  }

  /** Like {@link turn}, when the servers of this target are full. A call that `isBound` to one of them goes nowhere else. */
  overflow(isBound: boolean): boolean {
    const { target } = this.current;
    const hasTurned =
      !isBound && !this.#hasRung && this.#turnTo(this.#nextContact() ?? this.#nextTarget('full'));
    this.#parts.limitReports.targetFull(target, hasTurned ? this.current.target : undefined);
    return hasTurned;
  }

  /**
   * Notes that an address gets the request. For a new target, it tells the trace what that target's rules make of the
   * numbers.
   */
  #noteSent(hop: CalleeStart): void {
    const { route } = this.#current;
    if (route && route.rewrites.length > 0 && this.#sentTo.at(-1)?.target !== hop.target)
      for (const step of rewritingSteps(route, this.#request))
        this.#parts.runtime.decisions.aboutRequest(this.#request, 'route', step);
    this.#sentTo.push(hop);
    this.#last = hop;
  }

  get #isOver(): boolean {
    return this.#nowMs() >= this.#untilMs;
  }

  /** Chooses the first target: that of a challenger, or else one that is not down. */
  begin(): void {
    if (this.#triedBefore && this.#resume(this.#triedBefore.at(-1)?.target)) return;
    if (this.current.isDown !== true) return;
    this.#down.push(this.#current);
    this.turn();
  }

  /** Turns to this target; false if the route does not lead there, or it has no room. */
  #resume(target: string | undefined): boolean {
    this.#turnTo(this.#current);
    const route = alongRoute(this.#route, target ?? '');
    if (route === this.#route) return true;
    if (!route || !this.#enter(route)) return false;
    this.#route = route;
    return this.#turnTo({ route, destination: this.#parts.destinations.atRoute(route, this.#request) });
  }

  /** Turns to the next Contact of a redirect, or else to the next target; false if there is none. */
  turn(): boolean {
    if (this.#isOver || this.#hasRung) return false;
    return this.#turnTo(this.#nextContact() ?? this.#nextTarget('failed'));
  }

  /** A final response of the last address, without the Contacts to which its sender may not send `recipient`. */
  screened(response: SipMessage, recipient: Recipient): SipMessage {
    const sender = this.#last;
    const redirection = sender && { request: this.#request, sender, recipient };
    return redirection ? withoutBlockedContacts(this.#parts, response, redirection) : response;
  }

  /**
   * Decides whether the request goes on after a final response. If so, it returns the status that the sender gets if nothing else
   * answers. Undefined if the response is for the sender.
   */
  after(response: SipMessage): number | undefined {
    const { status } = response;
    const { route } = this.#current;
    if (route && mayFollow(response, route)) return this.#follow(response, route);
    const goesOn = route?.nextOn
      ? listsResponse(route.nextOn, status, isdnCauseOf(response)) && this.#goOn()
      : this.#goesOnAfter(status);
    if (goesOn) return relayedStatus(status);
    if (route && (status === 401 || status === 407)) this.#parts.challenges.add(this.#request, this.servers);
    return undefined;
  }

  /** The servers that were sent the request. The last server of an earlier search did not fail, so it is listed only if this search tried it too. */
  get servers(): TriedServer[] {
    return [...(this.#triedBefore?.slice(0, -1) ?? []), ...this.#sentTo.map(serverOf)];
  }

  /** Goes on after a status in `nextOn`, even if a phone has rung. Returns false if there is nothing left to try. */
  #goOn(): boolean {
    const hasRung = this.#hasRung;
    this.#hasRung = false;
    if (this.#hasAddress || this.turn()) return true;
    this.#hasRung = hasRung;
    return false;
  }

  /**
   * Whether a request goes on after this status if its route has no `nextOn`: to the next address after a 408 or 503,
   * to the next Contact of a redirect after a 4xx or 5xx, and to the next target after a 408 or 5xx.
   */
  #goesOnAfter(status: number): boolean {
    if (status < 400 || status >= 600) return false;
    if (this.#hasAddress && (status === 503 || (status === 408 && !this.#hasRung))) return true;
    if (status === 408 || status >= 500) return this.turn();
    return !this.#hasRung && this.#turnTo(this.#nextContact());
  }

  #follow(response: SipMessage, from: Route): number | undefined {
    this.#sentTo.pop();
    this.#redirects ??= new Redirects(this.#parts, this.#request);
    const result = this.#redirects.add(response, from);
    if (result === 'unlisted' && this.#redirects.waiting.length === 0) return undefined;
    // The other addresses of the target are skipped, since they would send the same redirect.
    this.#nextAddress = Infinity;
    // A callee that has rung and then redirects the call wants another phone to ring.
    if (this.#turnTo(this.#nextContact())) this.#hasRung = false;
    return result === 'loop' ? 482 : 503;
  }

  #turnTo(next: Stop | undefined): boolean {
    if (!next) return false;
    const tried = this.#triedBefore;
    this.#current = tried ? { ...next, destination: afterChallenge(next.destination, tried) } : next;
    this.#nextAddress = 0;
    this.#tried = [];
    return true;
  }

  /** The next Contact of a redirect whose target has room. */
  #nextContact(): Stop | undefined {
    let next = this.#redirects?.take();
    while (next && !this.#enter(next.route)) next = this.#redirects?.take();
    return next;
  }

  #nextTarget(cause: TurnCause): Stop | undefined {
    let next = this.#further(cause);
    for (; next?.destination.isDown === true; next = this.#further('failed')) this.#down.push(next);
    return next ?? this.#down.shift();
  }

  /** The next target of the route that has room. */
  #further(cause: TurnCause): Stop | undefined {
    const { destinations, runtime } = this.#parts;
    const former = this.#route;
    let route = former?.next;
    while (route && (tracedBlockOf(route, this.#request, runtime.decisions) || !this.#enter(route)))
      route = route.next;
    if (former && route && cause === 'failed') this.#noteFailed(former.target, route.target);
    this.#route = route;
    return route && { route, destination: destinations.atRoute(route, this.#request) };
  }

  #noteFailed(target: string, next: string): void {
    this.#parts.limitReports.targetFailed(target, next);
    if (this.#request.method === 'INVITE') this.#parts.diagnoses.traffic.wentOn(target, next);
  }

  /**
   * Whether the target of a route has room for the request. The current target always has, since it has counted the
   * request already.
   */
  #hasRoom({ meters, target }: Route): boolean {
    return (
      target === this.current.target || this.#parts.callLimits.hasRoomFurther(this.#request.method, meters)
    );
  }

  #enter({ meters, target }: Route): boolean {
    return (
      target === this.current.target || this.#parts.callLimits.enterFurther(this.#request.method, meters)
    );
  }
}

/** The addresses of a target for a request that goes on at the last server in `tried`: that one first, and none of the others. */
function afterChallenge(destination: Destination, tried: readonly TriedServer[]): Destination {
  const { balancing, target } = destination;
  const challenger = tried.slice(-1).filter((server) => server.target === target);
  const failed = tried.slice(0, -1).filter((server) => server.target === target);
  const hops = [
    ...destination.hops.filter((hop) => isAmong(challenger, hop)),
    ...destination.hops.filter((hop) => !isAmong(challenger, hop) && !isAmong(failed, hop)),
  ];
  if (!balancing) return { ...destination, hops };
  // The challenger need not be put first, since the key of a balanced call leads it there.
  const next: Balancing['next'] = (since) => balancing.next([...failed, ...since]);
  return { ...destination, hops, balancing: { ...balancing, next } };
}

function serverOf({ peer: { address, port }, target = '' }: CalleeStart): TriedServer {
  return { target, address, port };
}

function isAmong(servers: readonly TriedServer[], { peer }: CalleeStart): boolean {
  return servers.some(({ address, port }) => address === peer.address && port === peer.port);
}
