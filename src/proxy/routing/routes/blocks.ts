// Keeps rewrites, hooks and redirects from getting around the routes that reject numbers. The number that a target
// would get is matched against the routes again, in each way in which the target may read it.

import { MIN_PUBLIC_DIGITS, type Dialing } from '../../../common/phone-number.ts';
import type { RouteConfig } from '../../../schema/config/proxy-config.ts';
import { patternsOf } from '../../base/config-warnings/blocked-rewrites.ts';
import { lacksTable, type NumberRow } from '../../../schema/routing/number-settings.ts';
import type { SipUri } from '../../../sip/index.ts';
import { isByCalled, namesCalled, type BlockRoutes } from './block-routes.ts';
import { calledBy, forBlock, type Called } from './matching/called.ts';
import { RequestUriMatch } from './matching/request-uri-match.ts';
import type { RouteMatcher } from './matching/route-matcher.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
import { formOf, type NumberForm } from './number-forms.ts';
import { rowFor, type TableQuery } from './number-rows.ts';
import { chosenBy, rejection, tooLong, type RouteAnswer } from './route-answer.ts';
import { noTable, noteOnRow } from './table-outcome.ts';
import { readingsOf, uncoveredIn, type Reading } from './target-readings.ts';

/** A route of the config. */
interface Listed {
  readonly config: RouteConfig;
  readonly label: string;
  readonly position: number;
}

/** Who gets a number. */
export interface Receiver {
  /** For traces and CDRs. */
  readonly name: string;
  readonly dialing: Dialing | undefined;
  /** The name of its target, at which a rate deck may block numbers; '' for none. */
  readonly target: string;
  /** Returns the digits of the calling number that it gets. */
  readonly caller: () => string;
}

/** A request whose number is checked, and who is to get it. */
interface Check {
  readonly request: RoutedRequest;
  readonly receiver: Receiver;
  /** Only the routes before this position judge the number, and the table of the route there. */
  readonly end: number;
  /** Whether a route has to allow the number, so that one which rejects everything counts as a block. */
  readonly needsRoute?: boolean;
}

/**
 * Checks outgoing numbers against the routes of one config. A number is blocked if a route before that of its request
 * would have rejected it, had the sender dialled it. Later routes do not count, since earlier ones are their
 * exceptions: a list of allowed numbers is followed by a route that rejects all. A number that the table of such a
 * route, or of the request's own, marks as blocked at a target is blocked only there.
 */
export class Blocks {
  readonly #matcher: RouteMatcher;
  readonly #routes: BlockRoutes;
  readonly #routeAt: (position: number) => Listed | undefined;
  /** The compiled Request-URI patterns of the routes that have matched so far, by position. */
  readonly #patterns = new Map<number, readonly RequestUriMatch[]>();

  constructor(matcher: RouteMatcher, routes: BlockRoutes, routeAt: (position: number) => Listed | undefined) {
    this.#matcher = matcher;
    this.#routes = routes;
    this.#routeAt = routeAt;
  }

  existAt(listener: string): boolean {
    return this.#routes.listeners.has(listener);
  }

  /**
   * The refusal if any reading of these forms of a number is blocked. `taken`: the request, and the position of its
   * route.
   */
  refusalOf(
    forms: readonly NumberForm[],
    taken: { readonly position: number; readonly request: RoutedRequest },
    receiver: Receiver,
  ): RouteAnswer | undefined {
    const { position, request } = taken;
    const habits = { sender: request.dialing, receiver: receiver.dialing ?? request.dialing };
    for (const reading of readingsOf(forms, habits)) {
      const found = this.#verdictOn(reading, { request, receiver, end: position });
      if (typeof found === 'object') return found;
    }
    // Stripping a country code may uncover another number. The route has allowed only the code, so all routes judge
    // that number.
    const [dialled, leaving] = [request.message.target, forms.at(-1)];
    const uncovered = dialled && leaving && uncoveredIn(formOf(dialled).user, leaving, habits);
    if (!uncovered) return undefined;
    const found = this.#verdictOn(uncovered, { request, receiver, end: Infinity, needsRoute: true });
    if (found !== 'unrouted') return found === 'routed' ? undefined : found;
    return rejection({ status: 403 }, chosenBy({ label: 'no route' }, noteOn(uncovered, receiver)));
  }

  /**
   * The refusal of a number that the sender asks another endpoint to dial. `request` is the call that the sender would
   * have made itself. It needs no route, and the blocks of callers say nothing about it.
   */
  refusalOfPassed(request: RoutedRequest, receiver: Receiver): RouteAnswer | undefined {
    const uri = request.message.target;
    if (!uri) return undefined;
    let end = Infinity;
    for (const position of this.#matcher.positionsFor(request, request.listener)) {
      const route = this.#routeAt(position);
      const found = route && this.#verdictOnPassed(route, uri, request);
      if (typeof found === 'object') return found;
      if (found === undefined) continue;
      end = position;
      break;
    }
    if (request.oversized !== '') return tooLong(request.oversized);
    return this.refusalOf([formOf(uri)], { position: end, request }, receiver);
  }

  /** What a matching route says to a passed number as it is written; undefined if it leaves it to later routes. */
  #verdictOnPassed(route: Listed, uri: SipUri, request: RoutedRequest): RouteAnswer | 'routed' | undefined {
    const { config, position } = route;
    const { numbers, reject } = config;
    if (reject) {
      const applies = namesCalled(config) || (this.#routes.closing.has(position) && isPublic(uri));
      return applies ? rejection(reject, chosenBy(route, '')) : undefined;
    }
    if (!numbers) return 'routed';
    return isByCalled(numbers) ? verdictOfRows(route, request) : undefined;
  }

  /** What the routes say to a request for this reading. */
  #verdictOn(reading: Reading, check: Check): RouteAnswer | 'routed' | 'unrouted' {
    const { end, receiver, request } = check;
    const other = request.calling(calling(reading.users, request), request.dialing ?? receiver.dialing);
    for (const position of this.#matcher.positionsFor(other, request.listener)) {
      const route = this.#routeAt(position);
      if (!route || position > end || other.oversized !== '') break;
      const found = route.config.reject
        ? this.#isAbout(route, reading, other, check) &&
          rejection(route.config.reject, chosenBy(route, noteOn(reading, receiver)))
        : verdictOfTable(route, reading, other, check);
      if (found) return found;
    }
    return other.oversized === '' ? 'unrouted' : tooLong(other.oversized);
  }

  /** Whether a route that matches a reading does so by its number, and for more than its given beginnings. */
  #isAbout(
    { config, position }: Listed,
    { given, users }: Reading,
    request: RoutedRequest,
    { needsRoute }: Check,
  ): boolean {
    if (given.length === 0) return needsRoute === true || namesCalled(config);
    const patterns =
      this.#patterns.get(position) ?? patternsOf(config).map((each) => new RequestUriMatch(each));
    this.#patterns.set(position, patterns);
    return patterns.some((pattern) => {
      const matches = (some: readonly string[]): boolean =>
        pattern.matches(forBlock(calling(some, request), request.dialing, pattern.fixed));
      return matches(users) && !given.some((each) => matches([each]));
    });
  }
}

/** What the table of a route says to a passed number; undefined if it leaves it to later routes. */
function verdictOfRows(route: Listed, request: RoutedRequest): RouteAnswer | 'routed' | undefined {
  const { dialing, emergency } = request;
  if (lacksTable(route.config)) return emergency === undefined ? noTable(chosenBy(route, '')) : undefined;
  const number = request.numberIn('RequestUri');
  const row = number && rowFor({ emergency, ...route.config.numbers }, number, dialing);
  return row?.reject ? rejection({ status: row.reject }, chosenBy(route, noteOnRow(row))) : row && 'routed';
}

function isPublic(uri: SipUri): boolean {
  const { user } = formOf(uri);
  return /^[+*#\d]/.test(user) && user.replace(/\D/g, '').length >= MIN_PUBLIC_DIGITS;
}

function noteOn({ users }: Reading, { name }: Receiver): string {
  return `${name} would dial ${users.at(-1) ?? ''}`;
}

/** The Request-URI of a request with another user. The config chooses the host that a target gets, so patterns see the sender's. */
function calling(users: readonly string[], { message }: RoutedRequest): Called {
  const called = calledBy(message);
  const [user = ''] = users;
  const address = called.host === '' ? user : `${user}@${called.host}`;
  return { ...called, scheme: message.target?.scheme ?? 'sip', address, users };
}

/** What a route that does not reject says to a reading; undefined if its table leaves it to later routes. */
function verdictOfTable(
  route: Listed,
  reading: Reading,
  { dialing, emergency }: RoutedRequest,
  { receiver, request }: Check,
): RouteAnswer | 'routed' | undefined {
  const { numbers } = route.config;
  if (!numbers) return 'routed';
  const { lookUp = 'RequestUri', table } = numbers;
  const rowBy = (query: TableQuery): NumberRow | undefined => {
    if (lookUp === 'RequestUri') return rowOfReading(query, reading, dialing);
    // Such a table has judged the request by a field that is the same in all readings, but not yet for each target.
    const number = query.blockedAt === undefined ? undefined : request.numberIn(lookUp);
    return number && rowFor(query, number, request.dialing);
  };
  const query = { ...numbers, callerAt: receiver.caller, emergency };
  const blocking = table?.blocksTargets ? rowBy({ ...query, blockedAt: receiver.target }) : undefined;
  const row = blocking ?? rowBy(query);
  if (!row?.reject) return row && 'routed';
  return rejection(
    { status: row.reject },
    chosenBy(route, `${noteOn(reading, receiver)}, ${noteOnRow(row)}`),
  );
}

/** The row for a reading. As with a pattern, a row that rejects a `given` beginning alone is ignored. */
function rowOfReading(
  query: TableQuery,
  { given, isLocal, users }: Reading,
  dialing: Dialing | undefined,
): NumberRow | undefined {
  const rowOf = ([written = '', ...others]: readonly string[]): NumberRow | undefined => {
    const e164 = others.findLast((user) => user.startsWith('+'));
    return rowFor(
      query,
      { written, e164, isLocal: isLocal === true && !/^(?:\+|00)/.test(written) },
      dialing,
    );
  };
  const row = rowOf(users);
  const isGiven = (each: string): boolean =>
    query.table?.find(each, { ...query, international: each.startsWith('+') })?.pattern === row?.pattern;
  return row?.reject && given.some(isGiven) ? undefined : row;
}
