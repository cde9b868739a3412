import { byName } from '../../common/by-name.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { calledTargets, withoutRedirectServer } from './called-targets.ts';
import type { DraftRoute, DraftRouting } from './routing-draft.ts';

/** Reports routes that would offer plain RTP to a listener or target with SRTP or WebRTC. */
export function checkEncryptedMedia(routing: DraftRouting, root: DocumentPosition): void {
  const causeOf = plainMediaCauses(routing);
  for (const [route, at] of root.key('routes').each(routing.routes)) {
    const cause = at.key('media').hasProblem() ? undefined : causeOf(route);
    if (cause === undefined) continue;
    if (route.media === undefined) at.key('media').missing(cause);
    else at.key('media').conflict(`may be bypassed: ${cause}`);
  }
}

/** Returns a function that says why the calls of a route may lack the encryption that a side asks for, with the remedy. */
export function plainMediaCauses(routing: DraftRouting): (route: DraftRoute) => string | undefined {
  const [listeners, targets] = [byName(routing.listeners), byName(routing.targets)];
  const calledBy = calledTargets(routing.targets);
  const sideOf = (kind: 'listener' | 'target', name = ''): { what: string; media: string | undefined } => ({
    what: `${kind} ${name}`,
    media: (kind === 'listener' ? listeners : targets).get(name)?.endpoints?.media,
  });
  const withAccounts = [...listeners].flatMap(([name, { accounts }]) =>
    accounts ? sideOf('listener', name) : [],
  );
  return (route) => {
    const { from, match, media, numbers, to, via } = route;
    const isFraudList = numbers !== undefined && via === undefined;
    if ((to ?? numbers) === undefined || isFraudList || match?.methods?.includes('INVITE') === false)
      return undefined;
    if (media !== undefined && targets.get(media)?.mediaRelays?.whenUnavailable !== 'Bypass')
      return undefined;
    const callees = [...calledBy(withoutRedirectServer(route))].map((name) => sideOf('target', name));
    const sides = callees.map((side) => (side.media === undefined ? sideOf('listener', via) : side));
    // An account is called through the listener at which it has registered.
    if ([...calledBy(route)].some((name) => targets.get(name)?.account !== undefined))
      sides.push(...withAccounts);
    // The targets of a table that has not been read are reached by `via`, too.
    if (numbers && !numbers.decks) sides.push(sideOf('listener', via));
    const side = [sideOf('listener', from), ...sides].find((each) => (each.media ?? 'RTP') !== 'RTP');
    if (side === undefined) return undefined;
    const remedy =
      media === undefined
        ? 'name a target with mediaRelays, or remove endpoints.media if the endpoints encrypt their media themselves'
        : 'give this route relays with whenUnavailable: Reject';
    return `${side.what} has endpoints.media: ${side.media ?? ''}, but without a relay it may be offered plain RTP: ${remedy}`;
  };
}
