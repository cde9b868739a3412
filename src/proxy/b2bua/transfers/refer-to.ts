import { isIP } from 'node:net';
import { comparableHost } from '../../../common/ip-address.ts';
import { otherLeg, type DialogRecord, type Leg, type LegIndex } from '../../../dialog/record/record.ts';
import { tokenOfUri } from '../../../dialog/addresses/token.ts';
import { referredInvite } from '../../../policy/replacement/referral.ts';
import { H, parseUri, uriOf, uriPort, withUri, type SipMessage, type SipUri } from '../../../sip/index.ts';
import type { Destinations } from '../../routing/destinations.ts';
import { alongRoute, type Route, type RouteTable } from '../../routing/routes/routes.ts';
import { flowTo } from '../../transport/flow.ts';
import type { KnownTargets } from '../../transport/known-targets.ts';
import type { Listeners } from '../../transport/listeners.ts';
import { clearTransferIn } from './passed-refers.ts';

export interface ReferToParts {
  readonly destinations: Destinations;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly routes: RouteTable;
}

/**
 * The Refer-To for a target that gets a REFER; undefined if it stays as it is. A referrer that names a number, alone or
 * at the cluster's address, means the party that it would reach by dialling that number. If that call would go to the
 * target, the target gets the Request-URI of that call.
 */
export function referToFor(
  parts: ReferToParts,
  record: DialogRecord,
  from: LegIndex,
  refer: SipMessage,
): string | undefined {
  const [referrer, recipient] = [record.legs[from], record.legs[otherLeg(from)]];
  const invite = recipient.target === '' ? undefined : blindTransferIn(refer, record, from);
  if (!invite?.target || leadsBack(parts, invite.target, record, otherLeg(from))) return undefined;
  const route = routeTo(parts.routes, invite, referrer, recipient);
  const written = route && parts.destinations.referredUri(route, invite, recipient.server);
  if (written === undefined || written === invite.requestUri) return undefined;
  const given = refer.get(H.ReferTo) ?? '';
  return withUri(given, written + fieldsOf(uriOf(given)));
}

/** The INVITE that a REFER asks for. Undefined for an attended transfer, which has to come back to the pod with the other call. */
function blindTransferIn(refer: SipMessage, record: DialogRecord, from: LegIndex): SipMessage | undefined {
  const transfer = clearTransferIn(refer, from);
  if (typeof transfer === 'number') return undefined;
  const invite = referredInvite(record, transfer, { offer: '', tag: 'unsent' });
  return invite && !invite.has(H.Replaces) && !tokenOfUri(invite.requestUri) ? invite : undefined;
}

/** The header fields of a URI, with their question mark. A user part may have one, too. */
function fieldsOf(uri: string): string {
  const start = uri.indexOf('?', uri.indexOf('@') + 1);
  return start < 0 ? '' : uri.slice(start);
}

/**
 * The route by which the referrer's call would reach the recipient's target; undefined if Refer-To needs no rewriting.
 * The route may name another target at the recipient's listener, since calls come in through other carriers than they
 * go out. At the referrer's own listener, the recipient can dial the cluster as well, unless the config says which host
 * it needs.
 */
function routeTo(
  routes: RouteTable,
  invite: SipMessage,
  referrer: Leg,
  { listener, target }: Leg,
): Route | undefined {
  const found = routes.find(invite, flowTo(referrer));
  if (!found || 'status' in found) return undefined;
  const route = alongRoute(found, target);
  if (referrer.listener !== listener)
    return route ?? (found.via === listener ? routes.withTargets(found, [target]) : undefined);
  const needsHost =
    route?.requestHost === 'Own' || route?.rewrites.some(({ requestUri }) => requestUri?.domain);
  return needsHost ? route : undefined;
}

/** Whether a URI names the cluster as only the recipient knows it, so that the recipient is meant to call in. */
function leadsBack(
  { knownTargets, listeners }: ReferToParts,
  uri: SipUri,
  record: DialogRecord,
  index: LegIndex,
): boolean {
  const [recipient, referrer] = [record.legs[index], record.legs[otherLeg(index)]];
  if (uri.scheme === 'tel' || recipient.listener === referrer.listener) return false;
  const host = comparableHost(uri.host);
  const known = knownUris(listeners, record, index).filter((each) => comparableHost(each.host) === host);
  if (known.some((each) => uriPort(each) === uriPort(uri))) return true;
  // An IP address may be that of another pod, so it is judged by its port, which is the same at all pods.
  const hasPortOf = (leg: Leg): boolean => podUriAt(listeners, leg)?.port === uriPort(uri);
  if (isIP(host) !== 0) return hasPortOf(recipient) && !hasPortOf(referrer);
  const domains = knownTargets.named(recipient.target)?.calledDomains ?? [];
  return uri.port === undefined && (known.length > 0 || domains.map(comparableHost).includes(host));
}

/** The URIs under which the endpoint of a leg has seen the cluster, or has dialled it. */
function knownUris(listeners: Listeners, { legs, requestUri }: DialogRecord, index: LegIndex): SipUri[] {
  const leg = legs[index];
  const contact = leg.stableContact || (listeners.hop(leg.listener, leg.transport)?.contact ?? '');
  const dialled = index === 0 ? parseUri(requestUri || uriOf(leg.local)) : undefined;
  return [podUriAt(listeners, leg), parseUri(`sip:${contact}`), dialled].filter((each) => each !== undefined);
}

function podUriAt(listeners: Listeners, { listener, transport }: Leg): SipUri | undefined {
  const hop = listeners.hop(listener, transport);
  return hop && parseUri(`sip:${hop.sentBy}`);
}
