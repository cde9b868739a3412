import { otherLeg, type DialogRecord, type Leg, type LegIndex } from '../../dialog/record/record.ts';
import { NO_SITE, type Place, type Receiver, type SiteView } from './view.ts';

/** A pod sends to a receiver itself, or through a pod of the receiver's site, or waits until it hears one (protocol §11). */
export type Way = 'send' | 'gateway' | 'wait';

export function wayTo(view: SiteView, receiver: Receiver): Way {
  if (receiver.site === view.own || !isConfined(view, receiver)) return 'send';
  return isSilent(view, receiver) ? 'wait' : 'gateway';
}

/** Whether only the pods of its own site may send to a receiver. Elsewhere, its address may be that of a stranger. */
export function isConfined({ isShared }: Pick<SiteView, 'isShared'>, receiver: Receiver): boolean {
  const { site = NO_SITE } = receiver;
  return site !== NO_SITE && !isShared('peer' in receiver ? receiver.peer.address : receiver.address);
}

/** Whether no pod is heard at a place, so that the silence of anything there proves nothing. */
export function isSilent(view: SiteView, { site = NO_SITE }: Place): boolean {
  const contact = view.contactWith(site);
  return contact !== 'heard' && contact !== 'healing';
}

/** Whether the pods at a place may still turn up with calls that they have carried. */
export function isAwaited(view: SiteView, { site = NO_SITE }: Place): boolean {
  const contact = view.contactWith(site);
  return contact !== 'heard' && contact !== 'givenUp';
}

/** Whether the silence of an endpoint may end a call. It does not while an outage explains it. */
export function silenceCounts(view: SiteView, { legs }: DialogRecord): boolean {
  const involved = legs.flatMap(({ gateway, home, site }) => [
    site,
    view.siteOf(gateway),
    view.siteOf(home.pod),
  ]);
  return !involved.some((site) => isAwaited(view, { site }));
}

/** Whether an endpoint is in a silent site, and has not responded to this pod. */
export function isAway(view: SiteView, leg: Leg): boolean {
  return isSilent(view, leg) && (isConfined(view, leg) || !hasResponded(view, leg));
}

/** Whether an endpoint has been out of reach for so long that its call is over. */
export function isGivenUp(view: SiteView, leg: Leg): boolean {
  if (wayTo(view, leg) === 'wait') return view.contactWith(leg.site) === 'givenUp';
  return !hasResponded(view, leg) && view.contactWith(view.siteOf(leg.home.pod)) === 'givenUp';
}

/** Whether an endpoint gets no request of the owner, because a site that is only partitioned may still carry its call. */
export function isLeftAlone(view: SiteView, { legs }: DialogRecord, index: LegIndex): boolean {
  const [leg, other] = [legs[index], legs[otherLeg(index)]];
  if (wayTo(view, leg) === 'wait') return true;
  const carrier = view.siteOf(leg.home.pod);
  const contact = view.contactWith(carrier);
  if (contact === 'heard') return false;
  // While a site is healing, its calls are left alone: the pod that has carried them may not have reported them yet.
  if (contact === 'healing') return leg.site === carrier || other.site === carrier;
  return wayTo(view, other) === 'wait' || (isAway(view, other) && (index === 0 || !isAway(view, leg)));
}

function hasResponded({ pod }: SiteView, { home, rehomeResult }: Leg): boolean {
  return home.pod === pod || rehomeResult.state === 'refused';
}
