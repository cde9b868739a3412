import { withLastingPrivacy } from '../../../dialog/privacy/lasting-privacy.ts';
import { isSameUri, type SipMessage, type SipUri } from '../../../sip/index.ts';
import type { Runtime } from '../../base/runtime.ts';
import { skipText } from '../../routing/routes/blocked-targets.ts';
import type { Destinations, RoutedDestination } from '../../routing/destinations.ts';
import { redirectContacts, redirectedLines } from '../../routing/redirect-contacts.ts';
import type { Route, RouteTable } from '../../routing/routes/routes.ts';

/** How many Contacts are read at most, in all 3xx responses to one request together. */
const MAX_CONTACTS = 16;
/**
 * The redirects that are followed. The Contacts of a 305 are proxies, and a 380 offers another service
 * (RFC 3261 §21.3).
 */
const FOLLOWED: ReadonlySet<number> = new Set([300, 301, 302]);

export interface RedirectParts {
  readonly destinations: Destinations;
  readonly routes: RouteTable;
  readonly runtime: Runtime;
}

/** `loop`: the request has been everywhere that the 3xx names, or at too many Contacts. `unlisted`: the 3xx names no allowed target and number. */
export type RedirectResult = 'followed' | 'loop' | 'unlisted';

/** Whether a response of a target is a redirect that the pod may follow. */
export function mayFollow({ status }: SipMessage, { redirects }: Route): boolean {
  return FOLLOWED.has(status) && redirects.length > 0;
}

/** The Contacts to which targets have redirected one request, each of which is tried once (RFC 3261 §8.1.3.4). */
export class Redirects {
  readonly #parts: RedirectParts;
  readonly #request: SipMessage;
  readonly #known: string[] = [];
  #waiting: RoutedDestination[] = [];
  #room = MAX_CONTACTS;

  constructor(parts: RedirectParts, request: SipMessage) {
    this.#parts = parts;
    this.#request = request;
  }

  /** The Contacts that have not been tried, the next one first. */
  get waiting(): readonly RoutedDestination[] {
    return this.#waiting;
  }

  take(): RoutedDestination | undefined {
    return this.#waiting.shift();
  }

  /** Adds the Contacts of a 3xx from the target of a route. They are tried before the Contacts of earlier redirects. */
  add(response: SipMessage, from: Route): RedirectResult {
    const result = this.#room === 0 ? 'loop' : this.#add(response, from);
    this.#parts.runtime.metrics.redirects.inc({ target: from.target, result });
    return result;
  }

  #add(response: SipMessage, from: Route): RedirectResult {
    const contacts = redirectContacts(response, this.#room);
    this.#room -= contacts.length;
    const found: RoutedDestination[] = [];
    let isListed = false;
    for (const { text, uri } of contacts) {
      if (!uri) continue;
      const next = this.#follow({ text, uri }, response, from);
      isListed ||= next !== undefined;
      if (!next || this.#known.some((known) => isSameUri(known, uri.text))) continue;
      this.#known.push(uri.text);
      found.push(next);
    }
    const isDown = ({ destination }: RoutedDestination): number => Number(destination.isDown === true);
    this.#waiting = [...found, ...this.#waiting].sort((one, other) => isDown(one) - isDown(other));
    if (found.length > 0) return 'followed';
    return isListed ? 'loop' : 'unlisted';
  }

  /** The destination for one Contact of a 3xx; undefined unless the Contact names an allowed target and number. */
  #follow(
    { text, uri }: { text: string; uri: SipUri },
    response: SipMessage,
    from: Route,
  ): RoutedDestination | undefined {
    const { destinations, routes, runtime } = this.#parts;
    const firstHeaders = redirectedLines(response, text, routes.copiedHeadersOf(from.target));
    const copied =
      firstHeaders.length === 0
        ? []
        : [withLastingPrivacy({ removeHeaders: [], setHeaders: [], firstHeaders })];
    const next = destinations.atContact(uri, this.#request, {
      from,
      allowed: routes.redirectsOf(from, copied),
    });
    if (!next?.destination.block) return next;
    runtime.decisions.aboutRequest(this.#request, 'route', skipText(next.route, next.destination.block));
    return undefined;
  }
}
