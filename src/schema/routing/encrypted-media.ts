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
  const targets = byName(routing.targets);
  const sidesOf = sidesIn(routing);
  return (route) => {
    const { media } = route;
    const isRelayed = media !== undefined && targets.get(media)?.mediaRelays?.whenUnavailable !== 'Bypass';
    if (isRelayed || !placesCalls(route)) return undefined;
    const side = sidesOf(route).find((each) => each.media !== undefined && each.media !== 'RTP');
    if (side === undefined) return undefined;
    const remedy =
      media === undefined
        ? 'name a target with mediaRelays, or remove endpoints.media if the endpoints encrypt their media themselves'
        : 'give this route relays with whenUnavailable: Reject';
    return `${side.what} has endpoints.media: ${side.media ?? ''}, but without a relay it may be offered plain RTP: ${remedy}`;
  };
}

export function placesCalls({ match, numbers, to, via }: DraftRoute): boolean {
  return via !== undefined && (to ?? numbers) !== undefined && match?.methods?.includes('INVITE') !== false;
}

/** A listener or target, and its `endpoints.media`. */
interface Side {
  readonly what: string;
  readonly media: string | undefined;
}

/** Returns a function that lists the listeners and targets that choose the media of the legs of a route. */
function sidesIn(routing: DraftRouting): (route: DraftRoute) => Side[] {
  const [listeners, targets] = [byName(routing.listeners), byName(routing.targets)];
  const calledBy = calledTargets(routing.targets);
  const listener = (name = ''): Side => ({
    what: `listener ${name}`,
    media: listeners.get(name)?.endpoints?.media,
  });
  const withAccounts = [...listeners].flatMap(([name, { accounts }]) => (accounts ? listener(name) : []));
  return (route) => {
    const { from, numbers, via } = route;
    const callees = [...calledBy(withoutRedirectServer(route))].flatMap((name) => {
      const { account, endpoints } = targets.get(name) ?? {};
      if (endpoints?.media !== undefined) return { what: `target ${name}`, media: endpoints.media };
      // An account is called through the listener at which it has registered.
      return account === undefined ? listener(via) : withAccounts;
    });
    // The document does not show the targets of a table.
    return [listener(from), ...callees, ...(numbers && !numbers.decks ? [listener(via)] : [])];
  };
}
