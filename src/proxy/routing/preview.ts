// A dry run of routing: shows what a pod with a given config would do with an INVITE. It runs the real route table and
// rewriting, with stand-ins for DNS, the health of servers and their load.

import { isIP } from 'node:net';
import { startCall } from '../../dialog/record/call-start.ts';
import { forwardInvite } from '../../dialog/messages/forward-request.ts';
import { unrewritablePart } from '../../dialog/rewriting/rewrite.ts';
import { NetworkList } from '../../runtime/network-list.ts';
import {
  sitedTargets,
  formatTarget,
  withSite,
  type RouteConfig,
  type TargetAddress,
  type TargetConfig,
} from '../../schema/config/proxy-config.ts';
import {
  buildResponse,
  HeaderFilter,
  withoutVerstat,
  isSameHost,
  parseMessage,
  parseUri,
  reasonPhrase,
  SipMessage,
} from '../../sip/index.ts';
import { nearestFirst } from '../../policy/sites/distance.ts';
import { NO_SITE } from '../../policy/sites/view.ts';
import { isSharedAddress } from '../base/sites.ts';
import { withoutServers } from '../transport/dns/target-hosts.ts';
import type { Flow } from '../transport/flow.ts';
import { KnownTargets } from '../transport/known-targets.ts';
import { previewText } from './balancer/balance-reasons.ts';
import { blockOf, skipText } from './routes/blocked-targets.ts';
import { Destinations } from './destinations.ts';
import type { Listening } from './routes/dialings.ts';
import { readingSteps, rewritingSteps } from './routes/number-steps.ts';
import { previewedHosts, type PreviewedCluster, type PreviewedListener } from './previewed-hosts.ts';
import type { RouteAnswer } from './routes/route-answer.ts';
import { RouteTable, type Route } from './routes/routes.ts';
import { byHash, isHashed } from './targets/server-order.ts';
import type { TargetChoice } from './routes/target-chooser.ts';

/** The address that stands for the pod in previewed messages. */
const POD = 'pod.invalid:5060';
const WITHOUT_DNS = { hostsAt: (address: string) => [address], reaches: () => true, serversOn: () => [] };
const ENDPOINT = { listener: '', transport: 'UDP', peer: { address: '', port: 0 } } as const;

/** What would become of an INVITE. */
export interface Preview {
  /** The target that gets the call; '' if the route rejects or redirects it. */
  target: string;
  /** The route, with the row or answer that decided. */
  chosenBy: string;
  /** Lines that say how the call's numbers are read and rewritten, and which further targets are tried; absent if none. */
  steps?: string[];
  /** What chooses the address, unless it is the first of the list. */
  addressBy?: string;
  /** The host in the Request-URI, if the target gets it as it was dialled although it is not the target's own. */
  keptHost?: string;
  /** How the site of the pod changes the addresses of the target; absent if none of them has a site. */
  bySite?: string;
  /** The INVITE as the target gets it, or else the response to the caller. The host `pod.invalid` stands for the pod. */
  sent: string;
}

/** An INVITE that a route has taken, and what a choice of its targets needs. */
export interface PreviewedCall {
  readonly route: Route;
  readonly invite: SipMessage;
  readonly flow: Flow;
  readonly parts: { readonly destinations: Destinations; readonly routes: RouteTable };
}

/** The routes and targets that requests follow. */
export interface PreviewedRouting extends Omit<PreviewedCluster, 'listeners'> {
  readonly listeners?: readonly (NonNullable<Listening['listeners']>[number] & PreviewedListener)[];
  routes: readonly RouteConfig[];
  targets: readonly Omit<TargetConfig, 'credentials'>[];
  /** The site of the pod. */
  site?: string | undefined;
  sites?: { readonly reachable?: readonly string[] | undefined } | undefined;
  topologyHiding?: { untrustedHeaders: readonly string[] };
}

/**
 * Routes an INVITE without sending it. Returns why that is impossible, if it is. `from`:
 * the listener that receives it, and the address that it comes from. `choose` stands for the services of its route.
 */
export function previewInvite(
  text: string,
  routing: PreviewedRouting,
  from: Pick<Flow, 'address' | 'listener'>,
  choose: (call: PreviewedCall) => TargetChoice = ({ route }) => ({ kind: 'route', route }),
): Preview | string {
  // Editors end lines without CR, and files often lack the empty line after the headers.
  const received = parseMessage(`${text.replace(/\r?\n/g, '\r\n').trimEnd()}\r\n\r\n`);
  if (!(received instanceof SipMessage)) return `this is not a SIP message: ${received.code}`;
  const invite = asAdmitted(received, routing, from.listener);
  if (!invite.isRequest || invite.method !== 'INVITE') return 'this is not an INVITE';
  const sited = { ...routing, targets: sitedTargets(routing.targets, routing.site) };
  const knownTargets = new KnownTargets(WITHOUT_DNS, sited);
  const routes = new RouteTable(sited, knownTargets.senderOf.bind(knownTargets));
  const flow: Flow = { ...from, transport: 'UDP', port: 5060 };
  const route = routes.find(invite, flow);
  const steps = readingSteps(routes.dialings.read(invite, flow));
  if (!route)
    return [
      `no route takes it from listener ${from.listener}`,
      ...steps,
      routes.whyNoRoute(invite, flow, Infinity),
    ].join('; ');
  const destinations = newDestinations(routing);
  const choice: TargetChoice =
    'status' in route
      ? { kind: 'refusal', answer: route }
      : choose({ route, invite, flow, parts: { destinations, routes } });
  if (choice.kind === 'refusal') return withSteps(answered(invite, choice.answer), steps);
  return alongTargets(choice.route, steps, {
    invite,
    sendTo: (open) => sentInSite(invite, open, destinations, routing),
  });
}

/** The preview at the first target whose Request-URI the routes do not block. */
function alongTargets(
  chosen: Route,
  readings: readonly string[],
  { invite, sendTo }: { invite: SipMessage; sendTo: (route: Route) => Preview | string },
): Preview | string {
  const steps = [...readings];
  let preview: Preview | string | undefined;
  let refusal: RouteAnswer | undefined;
  for (let route: Route | undefined = chosen; route; route = route.next) {
    const block = blockOf(route, route.contact);
    if (preview === undefined) steps.push(...rewritingSteps(route, invite));
    if (block) steps.push(skipText(route, block));
    else if (preview !== undefined) steps.push(`if that fails, target ${route.target} is tried`);
    else preview = sendTo(route);
    refusal ??= block;
  }
  return withSteps(preview ?? (refusal ? answered(invite, refusal) : ''), steps);
}

function withSteps(preview: Preview | string, steps: string[]): Preview | string {
  return typeof preview === 'string' || steps.length === 0 ? preview : { ...preview, steps };
}

function sentInSite(
  invite: SipMessage,
  route: Route,
  destinations: Destinations,
  routing: PreviewedRouting,
): Preview | string {
  const { addresses, target } = route;
  const bySite = siteText(addresses, routing);
  if (addresses.length > 0 && !addresses.some(reachOf(routing)))
    return `target ${target} has no address that site ${routing.site ?? ''} reaches: all are private addresses of other sites, outside sites.reachable`;
  const preview = sent(invite, route, destinations);
  return typeof preview === 'string' || bySite === '' ? preview : { ...preview, bySite };
}

/** Whether the pod may send to an address. For a name, that depends on what it resolves to. */
function reachOf({ site: own, sites }: PreviewedRouting): (address: TargetAddress) => boolean {
  const reachable = new NetworkList(sites?.reachable);
  return ({ address, site = own }) =>
    site === own || isIP(address) === 0 || isSharedAddress(address, reachable);
}

function siteText(addresses: readonly TargetAddress[], routing: PreviewedRouting): string {
  if (routing.site === undefined || addresses.every(({ site }) => site === undefined)) return '';
  const reaches = reachOf(routing);
  const unreached = addresses
    .filter((each) => !reaches(each))
    .map((each) => withSite(formatTarget(each), each.site));
  const order = `${routing.site} tries its own addresses, then those without a site, then those of other sites`;
  return unreached.length === 0 ? order : `${order}; it does not reach ${unreached.join(', ')}`;
}

function answered(invite: SipMessage, answer: RouteAnswer): Preview {
  const { chosenBy, headers = [], status, phrase = reasonPhrase(status) } = answer;
  return {
    target: '',
    chosenBy,
    sent: buildResponse(invite, status, { reason: phrase, headers, toTag: 'preview' }),
  };
}

function newDestinations(routing: PreviewedRouting): Destinations {
  const { site = NO_SITE, targets } = routing;
  const hashed = new Set(targets.filter(isHashed).map(({ name }) => name));
  return new Destinations({
    addresses: previewedHosts(routing),
    balancer: { callsAt: () => 0, rank: (_call, servers) => ({ servers, reason: 'order' }) },
    nextHops: { allOf: () => undefined },
    paused: { has: () => false },
    targets: {
      isClosed: () => false,
      isDown: () => false,
      needsCall: () => false,
      inOrder: ({ addresses, hashKey, target }, { callId }) => {
        const inOrder =
          hashKey !== undefined || hashed.has(target) ? byHash(addresses, hashKey ?? callId) : addresses;
        return nearestFirst(inOrder.filter(reachOf(routing)), site).map((each) =>
          each.byDns === undefined ? each : withoutServers(each, each.byDns),
        );
      },
    },
  });
}

function sent(invite: SipMessage, route: Route, destinations: Destinations): Preview | string {
  const { chosenBy } = route;
  const part = unrewritablePart(invite, route.rewrites);
  if (part !== undefined) return `it is refused, because "rewrite" cannot be applied to its ${part}`;
  const destination = destinations.atRoute(route, invite);
  const legs = { callerLeg: ENDPOINT, calleeLeg: destination.hops[0] ?? ENDPOINT };
  const call = { ...legs, id: 'token', shard: '', epoch: 0, pod: '', nowMs: 0 };
  const { requestUri } = destination.hops[0] ?? invite;
  const record = startCall({ ...destination, ...call, invite, requestUri });
  const { transport } = legs.calleeLeg;
  const { mayRepeat, target } = destination;
  const hop = { transport, sentBy: POD, contact: POD, branch: 'z9hG4bKpreview', mayRepeat };
  const preview: Preview = { target, chosenBy, sent: forwardInvite(record, invite, hop).text };
  const host = invite.target?.host ?? '';
  if (keepsHost(route, host, requestUri)) preview.keptHost = host;
  const addressBy = previewText(route, invite);
  return addressBy === '' ? preview : { ...preview, addressBy };
}

function keepsHost(
  { addresses, isRegistrar, requestHost, rewrites }: Route,
  host: string,
  sentUri: string,
): boolean {
  const isMeant =
    isRegistrar || requestHost !== 'Auto' || rewrites.some(({ requestUri }) => requestUri?.domain);
  if (isMeant || host === '' || parseUri(sentUri)?.host !== host) return false;
  return addresses.length > 0 && !addresses.some(({ address }) => isSameHost(address, host));
}

/** The message without what a listener removes if it does not trust its endpoints. */
function asAdmitted(
  message: SipMessage,
  { listeners, topologyHiding }: PreviewedRouting,
  listener: string,
): SipMessage {
  if (listeners?.find(({ name }) => name === listener)?.trusted !== false) return message;
  return withoutVerstat(new HeaderFilter(topologyHiding?.untrustedHeaders ?? []).apply(message));
}
