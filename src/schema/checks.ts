import { didYouMean } from './did-you-mean.ts';
import type { DocumentPosition } from './document-position.ts';
import type { Draft } from './schema.ts';
import { checkRewrites } from './rewrite-checks.ts';
import type { RewriteConfig } from './rewrite-settings.ts';
import type { RouteConfig } from './route-settings.ts';

type Named = { readonly name?: string | undefined } | undefined;
interface Target {
  readonly name?: string | undefined;
  readonly mediaRelays?: unknown;
  readonly register?: { readonly via?: string | undefined } | undefined;
  readonly rewrite?: Draft<RewriteConfig> | undefined;
}

/** The message for a route whose `overflow` would get calls as well as registrations. */
export const OVERFLOW_METHODS =
  'a route with overflow takes either INVITE or REGISTER, so that no carrier gets the registrations of phones';

/** Only the first problems of a document suggest a name, since that compares it with all others. */
const MAX_SUGGESTIONS = 20;

/** A document with routes, and the listeners and targets that they refer to. */
export interface Routed {
  readonly listeners?: readonly Named[] | undefined;
  readonly targets?: readonly (Target | undefined)[] | undefined;
  readonly routes?: readonly (Draft<RouteConfig> | undefined)[] | undefined;
}

/** Reports routes and targets that refer to a missing listener or target, and rewriting rules that cannot work. */
export function checkRouting({ listeners, routes, targets }: Routed, document: DocumentPosition): void {
  checkRewrites(routes, document.key('routes'));
  checkRewrites(targets, document.key('targets'));
  const listenerNames = listeners && namesOf(listeners);
  const targetNames = targets && targetNamesOf(targets);
  for (const [index, route] of (routes ?? []).entries()) {
    const at = document.key('routes').index(index);
    checkMethodsOf(route, at);
    if (listenerNames) checkListenersOf(route, listenerNames, at);
    if (targetNames) checkTargetsOf(route, targetNames, at);
  }
  if (listenerNames) checkRegistering(targets, listenerNames, document.key('targets'));
}

/** Reports a `body` for requests that have none, or one of their own. */
export function checkRehoming(
  { body = 'Outbound', method = 'Reinvite' }: { body?: string | undefined; method?: string | undefined } = {},
  at: DocumentPosition,
): void {
  if (body !== 'Outbound' && method !== 'Reinvite' && method !== 'Auto')
    at.key('body').problem(
      'CONFIG_CONFLICT',
      `${body} needs method Reinvite or Auto, but method is ${method}`,
    );
}

function checkMethodsOf(route: Draft<RouteConfig> | undefined, at: DocumentPosition): void {
  const { match, overflow = [] } = route ?? {};
  const hasBoth = ['INVITE', 'REGISTER'].every((method) => match?.methods?.some((each) => each === method));
  if (overflow.length > 0 && hasBoth)
    at.key('match').key('methods').problem('CONFIG_CONFLICT', OVERFLOW_METHODS);
}

type Names = ReadonlySet<string | undefined>;

interface TargetNames {
  ofCalls: Names;
  relays: Names;
}

function targetNamesOf(targets: readonly (Target | undefined)[]): TargetNames {
  const isRelays = (target: Target | undefined): boolean => target?.mediaRelays !== undefined;
  return {
    ofCalls: namesOf(targets.filter((target) => !isRelays(target))),
    relays: namesOf(targets.filter(isRelays)),
  };
}

function checkListenersOf(
  route: Draft<RouteConfig> | undefined,
  listeners: Names,
  at: DocumentPosition,
): void {
  checkReference(route?.from, listeners, 'listener', at.key('from'));
  checkReference(route?.via, listeners, 'listener', at.key('via'));
}

function checkTargetsOf(
  route: Draft<RouteConfig> | undefined,
  { ofCalls, relays }: TargetNames,
  at: DocumentPosition,
): void {
  const others = (route?.overflow ?? []).map(
    (name, index) => [name, at.key('overflow').index(index)] as const,
  );
  for (const [name, place] of [[route?.to, at.key('to')] as const, ...others]) {
    if (name !== undefined && relays.has(name))
      place.problem('CONFIG_REFERENCE', `target ${name} has media relays, which only media can name`);
    else checkReference(name, ofCalls, 'target', place);
  }
  if (route?.media !== undefined && ofCalls.has(route.media))
    at.key('media').problem('CONFIG_REFERENCE', `target ${route.media} has no mediaRelays`);
  else checkReference(route?.media, relays, 'target with mediaRelays', at.key('media'));
}

function checkRegistering(targets: Routed['targets'], listeners: Names, at: DocumentPosition): void {
  for (const [index, target] of (targets ?? []).entries())
    checkReference(target?.register?.via, listeners, 'listener', at.index(index).key('register').key('via'));
}

/** The names in a list; undefined for entries that could not be read. */
export function namesOf(named: readonly Named[]): Names {
  return new Set(named.map((each) => each?.name));
}

/** Reports a name that is not among the defined ones; `what` says what it should name. */
export function checkReference(
  name: string | undefined,
  defined: Names,
  what: string,
  at: DocumentPosition,
): void {
  if (name === undefined || defined.has(name)) return;
  const candidates =
    at.problems.length < MAX_SUGGESTIONS ? [...defined].filter((each) => each !== undefined) : [];
  const near = didYouMean(name, candidates);
  const advice = near === undefined ? '' : `; did you mean ${near}?`;
  at.problem('CONFIG_REFERENCE', `there is no ${what} ${name}${advice}`);
}

/** Reports entries of a list that repeat an earlier one; `key` is the field of an entry that has the value. */
export function checkUnique(
  values: readonly (string | undefined)[],
  list: DocumentPosition,
  key?: string,
): void {
  const seen = new Set<string | undefined>();
  for (const [index, value] of values.entries()) {
    const isRepeated = seen.has(value);
    seen.add(value);
    if (value === undefined || !isRepeated) continue;
    const at = key === undefined ? list.index(index) : list.index(index).key(key);
    at.problem('CONFIG_DUPLICATE', `${value} is listed twice`);
  }
}
