// Finds the routes that no request can reach, because earlier routes take all their requests.

import { isEmergencyNumber } from '../../common/emergency-number.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import { senderDialings } from './dialing-settings.ts';
import { DEFAULT_METHODS } from './match-settings.ts';
import { matchOf, requestUrisOf, Takers } from './route-takers.ts';
import type { DraftRoute, DraftRouting } from './routing-draft.ts';

/** Reports each route that no request can reach, and each blocked number that an earlier route lets through. */
export function checkReachable(routing: DraftRouting, document: DocumentPosition): void {
  // A condition that could not be read would seem to be missing.
  if (document.key('routes').hasProblem()) return;
  const takers = new Takers();
  /** The first route with decks at each listener, which is likely to take any public number. */
  const decks = new Map<string | undefined, number>();
  for (const [position, route] of (routing.routes ?? []).entries()) {
    if (route === undefined) continue;
    const why =
      whyDead(route, takers, routing, decks.get(route.from)) ??
      whyUnreachable(route, takers, decks.get(route.from));
    if (why !== undefined) document.key('routes').index(position).conflict(why);
    else if (route.numbers === undefined) takers.add(route, position);
    else if (route.numbers.decks && !decks.has(route.from)) decks.set(route.from, position);
  }
}

function whyDead(
  route: DraftRoute,
  takers: Takers,
  routing: DraftRouting,
  deck: number | undefined,
): string | undefined {
  if (!route.reject || requestUrisOf(route).includes('*')) return undefined;
  const dialings = senderDialings(routing, route.from ?? '');
  for (const pattern of requestUrisOf(route)) {
    const { position } = takers.firstPassing(route, pattern, dialings) ?? {};
    if (position !== undefined)
      return `does not block ${pattern}, because routes[${position}] takes these calls first: move the block above that route${aboveDeck(deck, position)}`;
  }
  return undefined;
}

/** A block may hide later routes, since that is how calls are stopped in a hurry. */
function whyUnreachable(route: DraftRoute, takers: Takers, deck: number | undefined): string | undefined {
  const { methods = DEFAULT_METHODS } = matchOf(route);
  let first = Infinity;
  for (const pattern of requestUrisOf(route))
    for (const method of methods) {
      const taker = takers.firstFor(route, pattern, method);
      if (taker?.rejects !== false) return undefined;
      first = Math.min(first, taker.position);
    }
  const mayBlock = route.via === undefined && !route.redirect;
  return `can never be reached, because routes[${first}] takes its requests first: move it above that route${mayBlock ? aboveDeck(deck, first) : ''}, or remove it`;
}

function aboveDeck(deck: number | undefined, taker: number): string {
  return deck !== undefined && deck < taker ? `, and above the decks of routes[${deck}]` : '';
}

/** A line for the first route that gets no calls, because a block rejects them all. A route for emergency numbers still gets its calls. */
export function hiddenByBlock(routing: DraftRouting): string[] {
  const blocks = new Takers();
  for (const [position, route = {}] of (routing.routes ?? []).entries()) {
    const patterns = requestUrisOf(route);
    const [method = 'INVITE'] = matchOf(route).methods ?? [];
    const takers = route.reject ? [] : patterns.map((each) => blocks.firstFor(route, each, method));
    const isEmergency = (each: string): boolean =>
      senderDialings(routing, route.from ?? '').some((dialing) =>
        isEmergencyNumber(each.replace(/^urn:|\*$/g, ''), dialing),
      );
    if (route.reject) blocks.add(route, position);
    else if (!takers.includes(undefined) && !patterns.some(isEmergency))
      return [
        `routes[${position}] gets no calls, because routes[${takers[0]?.position}] rejects them first: for an exception, move it above that route`,
      ];
  }
  return [];
}
