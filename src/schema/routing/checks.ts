import { checkBalance, type BalancedTarget } from './balance-settings.ts';
import { didYouMean } from '../base/did-you-mean.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft } from '../base/schema.ts';
import { checkHeaderName, checkRewrites } from './rewrite-checks.ts';
import type { RewriteConfig } from './rewrite-settings.ts';
import { checkOutcomes } from './route-outcome-checks.ts';
import type { RouteConfig } from './route-settings.ts';
import { checkServices } from './service-checks.ts';

type Named = { readonly name?: string | undefined; readonly dialing?: unknown } | undefined;
interface Target extends BalancedTarget {
  readonly dialing?: unknown;
  readonly name?: string | undefined;
  readonly redirects?: Draft<{ to: readonly string[]; copyHeaders: readonly string[] }> | undefined;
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
  checkOutcomes(routes, document);
  const hasDialing = [listeners, targets].flat().some((each) => each?.dialing !== undefined);
  checkRewrites(routes, document.key('routes'), hasDialing);
  checkRewrites(targets, document.key('targets'), hasDialing);
  for (const [index, target] of (targets ?? []).entries())
    checkBalance(target ?? {}, document.key('targets').index(index));
  const listenerNames = listeners && namesOf(listeners);
  const targetNames = targets && targetNamesOf(targets);
  for (const [index, route] of (routes ?? []).entries()) {
    const at = document.key('routes').index(index);
    checkMethodsOf(route, at);
    if (listenerNames) checkListenersOf(route, listenerNames, at);
    if (targetNames) checkTargetsOf(route, targetNames, at);
  }
  if (listenerNames) checkRegistering(targets, listenerNames, document.key('targets'));
  if (targetNames) checkRedirects(targets, targetNames, document.key('targets'));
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
  names: TargetNames,
  at: DocumentPosition,
): void {
  const { ofCalls, relays } = names;
  checkCalled(route?.to, names, at.key('to'));
  for (const [index, name] of (route?.overflow ?? []).entries())
    checkCalled(name, names, at.key('overflow').index(index));
  checkServices(route ?? {}, at, (name, where) => {
    checkCalled(name, names, where);
  });
  if (route?.media !== undefined && ofCalls.has(route.media))
    at.key('media').problem('CONFIG_REFERENCE', `target ${route.media} has no mediaRelays`);
  else checkReference(route?.media, relays, 'target with mediaRelays', at.key('media'));
}

/** Reports a name that is not that of a target that takes requests. */
function checkCalled(name: string | undefined, { ofCalls, relays }: TargetNames, at: DocumentPosition): void {
  if (name !== undefined && relays.has(name))
    at.problem('CONFIG_REFERENCE', `target ${name} has media relays, which only media can name`);
  else checkReference(name, ofCalls, 'target', at);
}

function checkRedirects(targets: Routed['targets'], names: TargetNames, list: DocumentPosition): void {
  for (const [index, { mediaRelays, redirects } = {}] of (targets ?? []).entries()) {
    const at = list.index(index).key('redirects');
    if (redirects && mediaRelays !== undefined) at.problem('CONFIG_CONFLICT', 'is not for media relays');
    const { copyHeaders = [], to = [] } = redirects ?? {};
    for (const [position, name] of copyHeaders.entries())
      checkHeaderName(name, at.key('copyHeaders').index(position));
    for (const [position, name] of to.entries()) checkCalled(name, names, at.key('to').index(position));
  }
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
