import { WITHHELD_USER } from '../../../dialog/addresses/hop.ts';
import { otherLeg, type Leg } from '../../../dialog/record/record.ts';
import { findReplaced } from '../../../dialog/messages/replaces.ts';
import { H, MessageEdit, parseMessage, SipMessage } from '../../../sip/index.ts';
import type { Binding } from '../../routing/location/binding.ts';
import type { CalledEndpoint } from '../../routing/called-endpoint.ts';
import type { NamedCallee } from '../../routing/destinations.ts';
import type { RouteAnswer } from '../../routing/routes/route-answer.ts';
import { alongRoute, type Route, type RouteTable } from '../../routing/routes/routes.ts';
import type { Flow } from '../../transport/flow.ts';
import { hasPublicNumber, urisOfEndpoint } from './callee-numbers.ts';

// A Contact of a pod or a Replaces header says where a callee is, but not that the sender may call it: everyone who was ever called has
// both. So the routes judge such a request as if its sender had dialled the number of that callee.

/** The key that marks a permit. Only this file has it, so no other code can permit a named callee. */
const PERMITTED: unique symbol = Symbol('permitted');

/** What the routes say about a request to a named callee. */
export interface Permit {
  readonly [PERMITTED]: true;
  /** The route whose services, limits and terms hold; undefined if the sender needs none. */
  readonly route: Route | undefined;
  /** The request with the number of the callee, as routes and services see it. */
  readonly judged: SipMessage;
  /** Set if the request takes the place of the callee's call: for its sender, or in a transfer that the pod carries out. */
  readonly replaces?: 'invite' | 'transfer' | undefined;
}

/** Whom a new request is for, with the consent of the routes. */
export type Permitted = { kind: 'route'; route: Route } | (NamedCallee & Permit);

/** A request outside dialogs, and its sender. */
export interface Sending {
  readonly request: SipMessage;
  readonly flow: Flow;
  /** The pod has written the request for a REFER of that sender. */
  readonly isTransfer?: boolean;
}

/** What the routes say about one Request-URI. */
interface Finding {
  readonly judged: SipMessage;
  readonly route?: Route | undefined;
  readonly refusal?: RouteAnswer;
}

/** The methods that make a carrier dial and bill a number. */
const BILLED: ReadonlySet<string> = new Set(['INVITE', 'MESSAGE']);

const NO_WAY: RouteAnswer = { status: 403, rule: 'forbidden_callee', chosenBy: 'no route' };

/**
 * Permits a request to a registered phone. A registrar needs no route to its phones, but an account needs a route that
 * leads to their listener.
 */
export function permitPhone(
  routes: RouteTable,
  binding: Binding,
  { flow, request }: Sending,
): Permitted | RouteAnswer {
  const phone = { kind: 'phone', binding, [PERMITTED]: true, judged: request } as const;
  if (flow.login === undefined) return { ...phone, route: undefined };
  const route = routes.find(request, flow);
  if (route && 'status' in route) return route;
  return route?.via === binding.flow.listener ? { ...phone, route } : NO_WAY;
}

/** Permits a request to an endpoint of a call. An INVITE that may not go there, and replaces nothing, follows its route instead. */
export function permitEndpoint(
  routes: RouteTable,
  endpoint: CalledEndpoint,
  sending: Sending,
): Permitted | RouteAnswer {
  const { leg, record } = endpoint;
  const { flow, request } = sending;
  const replaces = replacementBy(sending, endpoint);
  const permit = ({ judged, route }: Finding): Permitted => ({
    kind: 'endpoint',
    record,
    leg,
    [PERMITTED]: true,
    judged,
    replaces,
    route,
  });
  if (!BILLED.has(request.method)) return permit({ judged: request });
  const findings = urisOfEndpoint(endpoint, request, routes).map((uri) => findingFor(routes, uri, sending));
  // A route may allow a number that a deck blocks at the endpoint's target.
  const block = findings
    .map(
      ({ judged, refusal, route }) =>
        refusal ?? (route && routes.blockOfPassed(judged, flow, record.legs[leg])),
    )
    .find((refusal) => refusal && isBlock(refusal));
  if (block) return block;
  const [first = { judged: request }] = findings;
  const routed = replaces
    ? routedForReplacing(routes, findings, record.legs[leg], sending)
    : findings.find(({ route }) => route && mayCallAgain(route, endpoint));
  if (routed) return permit(routed);
  if (flow.login === undefined && needsNoRoute(sending, endpoint)) return permit({ judged: first.judged });
  return replaces ? (first.refusal ?? NO_WAY) : asWritten(routes, sending);
}

function replacementBy(
  { isTransfer, request }: Sending,
  { leg, record }: CalledEndpoint,
): Permit['replaces'] {
  if (request.method !== 'INVITE' || findReplaced(request.get(H.Replaces) ?? '', record)?.leg !== leg)
    return undefined;
  return isTransfer === true ? 'transfer' : 'invite';
}

function findingFor(routes: RouteTable, uri: string, { flow, request }: Sending): Finding {
  const judged = parseMessage(new MessageEdit(request).requestLine(request.method, uri).toString());
  if (!(judged instanceof SipMessage)) return { judged: request, refusal: NO_WAY };
  const found = routes.find(judged, flow);
  return found && 'status' in found ? { judged, refusal: found } : { judged, route: found };
}

/** Whether a route's answer forbids this callee in particular. Other answers only say that the sender has no route. */
function isBlock({ isForAll, rule }: RouteAnswer): boolean {
  return isForAll !== true && rule !== 'route_redirect';
}

/**
 * Whether a route lets the sender call an endpoint of an existing call: the route has to lead to that endpoint's
 * target. Two cases are never allowed. The answer to a call back could show a withheld number. And a caller from
 * `sources` may be another customer of the carrier, who must not get the headers that the rules of its target set.
 */
function mayCallAgain(route: Route, { leg, record: { legs } }: CalledEndpoint): boolean {
  if (legs[leg].sharedSource !== '') return false;
  return (
    legs[otherLeg(leg)].contactUser !== WITHHELD_USER && alongRoute(route, legs[leg].target) !== undefined
  );
}

/**
 * The finding whose route permits a request that replaces a call. If a carrier could dial the endpoint's number, the
 * route has to lead to the endpoint's listener or target. It may name another target, since calls come in through other
 * carriers than they go out. For any other endpoint, a route for what the sender has written will do, such as a pickup
 * code.
 */
function routedForReplacing(
  routes: RouteTable,
  findings: readonly Finding[],
  leg: Leg,
  sending: Sending,
): Finding | undefined {
  const isRegistered = leg.login !== '' || leg.account !== '';
  if (!isRegistered && findings.some(({ judged }) => hasPublicNumber(judged.requestUri)))
    return findings.find(
      ({ route }) => route && (route.via === leg.listener || alongRoute(route, leg.target)),
    );
  return [...findings, findingFor(routes, sending.request.requestUri, sending)].find(({ route }) => route);
}

/**
 * Whether a request to an endpoint is permitted without a route. In a transfer or pickup, a third party replaces a call
 * that it could never have dialled. A MESSAGE is a reply to the other party.
 */
function needsNoRoute(sending: Sending, endpoint: CalledEndpoint): boolean {
  const replaces = replacementBy(sending, endpoint);
  const isThirdParty = sending.flow.address !== endpoint.record.legs[otherLeg(endpoint.leg)].peer.address;
  return (
    sending.request.method === 'MESSAGE' || replaces === 'transfer' || (replaces === 'invite' && isThirdParty)
  );
}

function asWritten(routes: RouteTable, { flow, request }: Sending): Permitted | RouteAnswer {
  const route = routes.find(request, flow) ?? NO_WAY;
  return 'status' in route ? route : { kind: 'route', route };
}
