// Keeps rewrites, hooks and redirects from getting around the routes that reject numbers. The number that a target
// would get is matched against the routes again, in each way in which the target may read it.

import type { Dialing } from '../../../common/phone-number.ts';
import type { RouteConfig, TargetConfig } from '../../../schema/config/proxy-config.ts';
import { patternsOf } from '../../base/config-warnings/blocked-rewrites.ts';
import type { NumberRow, NumbersConfig } from '../../../schema/routing/number-settings.ts';
import { calledBy, type Called } from './matching/called.ts';
import { RequestUriMatch } from './matching/request-uri-match.ts';
import type { RouteMatcher } from './matching/route-matcher.ts';
import type { RoutedRequest } from './matching/routed-request.ts';
import { formOf, type NumberForm } from './number-forms.ts';
import { chosenBy, rejection, tooLong, type RouteAnswer } from './route-answer.ts';
import { noteOnRow } from './table-outcome.ts';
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
}

/**
 * Returns a test, to be called for each route in the order of the config: whether the numbers that the route sends have
 * to be checked against blocks. They do if an earlier route of its listener rejects numbers, or if the route allows
 * only some numbers and a rewrite may change their beginning.
 */
export function judgedRoutes(targets: readonly TargetConfig[]): (route: RouteConfig) => boolean {
  const withBlocks = new Set<string>();
  const isByTarget = targets.some(changesBeginning);
  return (route) => {
    const namesNumbers = patternsOf(route).length > 0 || route.numbers !== undefined;
    if (route.reject ? namesNumbers : route.numbers?.table?.rejects) withBlocks.add(route.from);
    if (route.reject ?? route.redirect) return false;
    return withBlocks.has(route.from) || (namesNumbers && (isByTarget || changesBeginning(route)));
  };
}

function changesBeginning({ rewrite }: RouteConfig | TargetConfig): boolean {
  const { format, prefixes = [] } = rewrite?.requestUri ?? {};
  return format !== undefined || prefixes.length > 0;
}

/**
 * Checks outgoing numbers against the routes of one config. A number is blocked if a route before that of its request
 * would have rejected it, had the sender dialled it. Later routes do not count, since earlier ones are their
 * exceptions: a list of allowed numbers is followed by a route that rejects all.
 */
export class Blocks {
  readonly #matcher: RouteMatcher;
  readonly #routeAt: (position: number) => Listed | undefined;
  /** The compiled Request-URI patterns of the routes that have matched so far, by position. */
  readonly #patterns = new Map<number, readonly RequestUriMatch[]>();

  constructor(matcher: RouteMatcher, routeAt: (position: number) => Listed | undefined) {
    this.#matcher = matcher;
    this.#routeAt = routeAt;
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
    const noteOn = ({ users }: Reading): string => `${receiver.name} would dial ${users.at(-1) ?? ''}`;
    const judged = request.uris('requestUri')[0]?.users ?? [];
    for (const reading of readingsOf(forms, habits)) {
      if (reading.users.every((user) => judged.includes(user))) continue;
      const found = this.#verdictOn(reading, request, position, noteOn(reading));
      if (typeof found === 'object') return found;
    }
    // Stripping a country code may uncover another number. The route has allowed only the code, so all routes judge
    // that number.
    const [dialled, leaving] = [request.message.target, forms.at(-1)];
    const uncovered = dialled && leaving && uncoveredIn(formOf(dialled).user, leaving, habits);
    if (!uncovered) return undefined;
    const found = this.#verdictOn(uncovered, request, Infinity, noteOn(uncovered));
    if (found !== 'unrouted') return found === 'routed' ? undefined : found;
    return rejection({ status: 403 }, chosenBy({ label: 'no route' }, noteOn(uncovered)));
  }

  /** What the routes before `end` say to a request for this reading. */
  #verdictOn(
    reading: Reading,
    request: RoutedRequest,
    end: number,
    note: string,
  ): RouteAnswer | 'routed' | 'unrouted' {
    const other = request.calling(calling(reading.users, request));
    for (const position of this.#matcher.positionsFor(other, request.listener)) {
      const route = this.#routeAt(position);
      if (!route || !mayJudge(route, end) || other.oversized !== '') break;
      const { reject } = route.config;
      const listed = rejectingRowFor(route.config, reading);
      if (listed?.reject)
        return rejection({ status: listed.reject }, chosenBy(route, `${note}, ${noteOnRow(listed)}`));
      if (!reject && hasRowFor(route.config, reading)) return 'routed';
      if (reject && this.#isAbout(route, reading, request)) return rejection(reject, chosenBy(route, note));
    }
    return other.oversized === '' ? 'unrouted' : tooLong(other.oversized);
  }

  /** Whether a route that matches a reading does so for more than its given beginnings. */
  #isAbout({ config, position }: Listed, { given, users }: Reading, request: RoutedRequest): boolean {
    if (given.length === 0) return true;
    const patterns =
      this.#patterns.get(position) ?? patternsOf(config).map((each) => new RequestUriMatch(each));
    this.#patterns.set(position, patterns);
    const [whole, beginnings] = [calling(users, request), given.map((each) => calling([each], request))];
    return patterns.some(
      (pattern) => pattern.matches(whole) && !beginnings.some((each) => pattern.matches(each)),
    );
  }
}

/** The Request-URI of a request with another user. The config chooses the host that a target gets, so patterns see the sender's. */
function calling(users: readonly string[], { message }: RoutedRequest): Called {
  const called = calledBy(message);
  const [user = ''] = users;
  const address = called.host === '' ? user : `${user}@${called.host}`;
  return { ...called, scheme: message.target?.scheme ?? 'sip', address, users };
}

/** Whether a route's number table has a row that routes this reading. True for a route without a table. */
function hasRowFor({ numbers }: RouteConfig, { users }: Reading): boolean {
  return !numbers || rowsFor(numbers, users).some(({ reject }) => reject === undefined);
}

/**
 * The row of a route's table that rejects a reading. As with a pattern, a row that matches a `given` beginning alone is
 * ignored.
 */
function rejectingRowFor({ numbers }: RouteConfig, { given, users }: Reading): NumberRow | undefined {
  if (!numbers?.table?.rejects) return undefined;
  const ofBeginnings = rowsFor(numbers, given).map(({ pattern }) => pattern);
  return rowsFor(numbers, users).find(({ pattern, reject }) => reject && !ofBeginnings.includes(pattern));
}

function rowsFor(numbers: NumbersConfig, users: readonly string[]): NumberRow[] {
  if ((numbers.lookUp ?? 'RequestUri') !== 'RequestUri') return [];
  return users.flatMap((user) => numbers.table?.find(user, numbers) ?? []);
}

/** The routes before `end` judge a reading. The one at `end` is the request's own, whose table may reject, too. */
function mayJudge({ config, position }: Listed, end: number): boolean {
  return position < end || (position === end && config.numbers?.table?.rejects === true);
}
