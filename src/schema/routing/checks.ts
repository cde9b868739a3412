import { didYouMean } from '../base/did-you-mean.ts';
import type { DocumentPosition } from '../base/document-position.ts';
import type { Draft } from '../base/schema.ts';
import { checkHeaderName, checkRewrite } from './rewrite-checks.ts';
import { checkOutcomes } from './route-outcome-checks.ts';
import type { DraftRoute, DraftRouting, DraftTarget } from './routing-draft.ts';
import { checkAuthority } from './service-settings.ts';
import { checkSources } from './source-settings.ts';
import { checkTrustedConditions } from './trust-checks.ts';
import { checkReachable } from './unreachable-routes.ts';

/** The message for a route whose `overflow` would get calls as well as registrations. */
export const OVERFLOW_METHODS =
  'a route with overflow takes either INVITE or REGISTER, so that no carrier gets the registrations of phones';

/** Only the first problems of a document get a "did you mean", since that compares a name with all others. */
const MAX_SUGGESTIONS = 20;

/** Reports routes and targets that refer to a missing listener or target, and routes and rewriting rules that cannot work. */
export function checkRouting(routing: DraftRouting, document: DocumentPosition): void {
  const { listeners, routes, targets } = routing;
  const allRoutes = [...document.key('routes').each(routes)];
  const allTargets = [...document.key('targets').each(targets)];
  checkOutcomes(routes, document);
  const hasDialing = [listeners, targets].flat().some((each) => each?.dialing !== undefined);
  for (const [{ rewrite }, at] of [...allRoutes, ...allTargets])
    checkRewrite(rewrite, at.key('rewrite'), hasDialing);
  for (const [target, at] of allTargets) checkBalance(target, at);
  for (const [target, at] of allTargets) checkSources(target, at);
  const listenerNames = listeners && namesOf(listeners);
  const targetNames = targets && targetNamesOf(targets);
  for (const [route, at] of allRoutes) {
    checkMethodsOf(route, at);
    checkReference(route.from, listenerNames, 'listener', at.key('from'));
    checkReference(route.via, listenerNames, 'listener', at.key('via'));
    if (targetNames) checkTargetsOf(route, targetNames, at);
  }
  for (const [{ register }, at] of allTargets)
    checkReference(register?.via, listenerNames, 'listener', at.key('register.via'));
  if (targetNames)
    for (const [target, at] of allTargets) checkRedirects(target, targetNames, at.key('redirects'));
  checkTrustedConditions(routing, document);
  checkReachable(routing, document);
}

/** Reports settings for balancing that would have no effect. */
function checkBalance(target: DraftTarget, at: DocumentPosition): void {
  if (['balance', 'hashBy', 'hashHeader'].some((field) => at.key(field).hasProblem())) return;
  const { addresses = [], balance = 'Ordered', hashBy, hashHeader, maxCallsPerAddress } = target;
  const hasWeights = addresses.some((address) => address?.weight !== undefined);
  const conflict = (field: string, message: string, holds: boolean): void => {
    if (holds) at.key(field).conflict(message);
  };
  if (target.mediaRelays === undefined) {
    conflict(
      'addresses',
      'has weights, which need balance: CallId, LeastCalls or Hash',
      hasWeights && balance === 'Ordered',
    );
  } else {
    conflict('balance', `cannot be ${balance} for media relays`, ['LeastCalls', 'Hash'].includes(balance));
    conflict('maxCallsPerAddress', 'is not for media relays', maxCallsPerAddress !== undefined);
    conflict('addresses', 'cannot have weights for media relays', hasWeights);
  }
  conflict('hashBy', 'needs balance: Hash', hashBy !== undefined && balance !== 'Hash');
  conflict('hashHeader', 'needs hashBy: Header', hashHeader !== undefined && hashBy !== 'Header');
  if (hashBy === 'Header' && hashHeader === undefined)
    at.key('hashHeader').missing('hashBy: Header needs the name of a header');
}

/** Reports a `rehoming.body` with a method that sends no SDP, or decides on the SDP itself. */
export function checkRehoming(
  { body = 'Outbound', method = 'Reinvite' }: Draft<{ body: string; method: string }> = {},
  at: DocumentPosition,
): void {
  if (body !== 'Outbound' && method !== 'Reinvite' && method !== 'Auto')
    at.key('body').conflict(`${body} needs method Reinvite or Auto, but method is ${method}`);
}

function checkMethodsOf({ match, overflow = [] }: DraftRoute, at: DocumentPosition): void {
  const hasBoth = ['INVITE', 'REGISTER'].every((method) => match?.methods?.some((each) => each === method));
  if (overflow.length > 0 && hasBoth) at.key('match.methods').conflict(OVERFLOW_METHODS);
}

type Names = ReadonlySet<string | undefined>;

interface TargetNames {
  ofCalls: Names;
  relays: Names;
}

function targetNamesOf(targets: readonly (DraftTarget | undefined)[]): TargetNames {
  const isRelays = (target: DraftTarget | undefined): boolean => target?.mediaRelays !== undefined;
  return {
    ofCalls: namesOf(targets.filter((target) => !isRelays(target))),
    relays: namesOf(targets.filter(isRelays)),
  };
}

function checkTargetsOf(route: DraftRoute, names: TargetNames, at: DocumentPosition): void {
  const { ask = {}, hook = {}, media, numbers = {}, overflow, to } = route;
  for (const [{ target }, entry] of at.key('numbers.decks').each(numbers.decks))
    checkCalled(target, names, entry.key('target'));
  checkCalled(to, names, at.key('to'));
  for (const [name, entry] of at.key('overflow').each(overflow)) checkCalled(name, names, entry);
  for (const [name, entry] of at.key('hook.targets').each(hook.targets)) checkCalled(name, names, entry);
  checkAuthority(hook, at.key('hook'));
  checkCalled(ask.target, names, at.key('ask.target'));
  for (const [name, entry] of at.key('ask.targets').each(ask.targets)) checkCalled(name, names, entry);
  for (const [name, entry] of at.key('ask.copyHeaders').each(ask.copyHeaders)) checkHeaderName(name, entry);
  if (media !== undefined && names.ofCalls.has(media))
    at.key('media').problem('CONFIG_REFERENCE', `target ${media} has no mediaRelays`);
  else checkReference(media, names.relays, 'target with mediaRelays', at.key('media'));
}

/** Reports a name that is not that of a target that takes requests. */
function checkCalled(name: string | undefined, { ofCalls, relays }: TargetNames, at: DocumentPosition): void {
  if (name !== undefined && relays.has(name))
    at.problem('CONFIG_REFERENCE', `target ${name} has media relays, which only media can name`);
  else checkReference(name, ofCalls, 'target', at);
}

function checkRedirects(target: DraftTarget, names: TargetNames, at: DocumentPosition): void {
  const { mediaRelays, redirects } = target;
  if (redirects && mediaRelays) at.conflict('is not for media relays');
  for (const [name, entry] of at.key('copyHeaders').each(redirects?.copyHeaders))
    checkHeaderName(name, entry);
  for (const [name, entry] of at.key('to').each(redirects?.to)) checkCalled(name, names, entry);
}

/** The names in a list; undefined for entries that could not be read. */
export function namesOf(named: Draft<readonly { name: string }[]>): Names {
  return new Set(named.map((each) => each?.name));
}

/** Reports a name that is not among the defined ones, if those could be read; `what` says what it should name. */
export function checkReference(
  name: string | undefined,
  defined: Names | undefined,
  what: string,
  at: DocumentPosition,
): void {
  if (name === undefined || defined === undefined || defined.has(name)) return;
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
  for (const [value, entry] of list.each(values)) {
    const at = key === undefined ? entry : entry.key(key);
    if (seen.has(value)) at.problem('CONFIG_DUPLICATE', `${value} is listed twice`);
    seen.add(value);
  }
}
