import type { DocumentPosition } from '../base/document-position.ts';
import type { RouteConfig } from './route-settings.ts';
import type { Draft } from '../base/schema.ts';
import type { DraftRouting } from './routing-draft.ts';

type Setting = keyof RouteConfig;

/** The settings that say what becomes of a request. A route has exactly one, except that `to` may be the target of all rows of `numbers`. */
export const OUTCOMES: readonly Setting[] = ['to', 'numbers', 'reject', 'redirect'];
/** The outcomes with which the pod answers the request itself. */
export const ANSWERS: readonly Setting[] = ['reject', 'redirect'];
/** The settings that have no effect if the pod answers the request itself. */
const FOR_TARGETS: readonly Setting[] = [
  'overflow',
  'nextOn',
  'timeouts',
  'media',
  'shardGroup',
  'maxCalls',
  'callsPerSecond',
  'hook',
  'ask',
];
const CHALLENGES: readonly (number | undefined)[] = [401, 407];

/** Reports routes that do not say what becomes of their requests, or say it twice. */
export function checkOutcomes(routes: DraftRouting['routes'], document: DocumentPosition): void {
  for (const [route, at] of document.key('routes').each(routes)) checkOutcome(route, at);
}

function checkOutcome(route: Draft<RouteConfig>, at: DocumentPosition): void {
  const has = (setting: Setting): boolean => route[setting] !== undefined || at.key(setting).hasProblem();
  const [outcome, ...others] = OUTCOMES.filter((each) => has(each) && !(each === 'numbers' && has('to')));
  if (has('to') && route.numbers?.decks)
    at.key('to').conflict(
      'cannot be combined with numbers.decks, since each deck names its target: remove it',
    );
  const need =
    has('hook') || has('ask')
      ? 'a route with hook or ask needs to or numbers, for the calls whose answer names no target'
      : `a route needs one of ${OUTCOMES.join(', ')}`;
  if (outcome === undefined) at.key('to').missing(need);
  const isAnswered = outcome !== undefined && ANSWERS.includes(outcome);
  for (const other of isAnswered ? [...others, ...FOR_TARGETS.filter(has)] : others)
    at.key(other).conflict(`cannot be combined with ${outcome}: remove one of them`);
  if (!has('via') && needsVia(route, has))
    at.key('via').missing('Name of the listener that sends the request.');
  checkRejection(route.reject, at.key('reject'));
}

/** A table may turn out to only reject, which is checked when it has been read. */
function needsVia({ numbers }: Draft<RouteConfig>, has: (setting: Setting) => boolean): boolean {
  const mayOnlyReject =
    has('numbers') && numbers?.decks === undefined && !has('to') && !FOR_TARGETS.some(has);
  return !ANSWERS.some(has) && !mayOnlyReject;
}

/** Reports a status that the pod cannot answer with. */
export function checkRejection(reject: Draft<RouteConfig>['reject'], at: DocumentPosition): void {
  if (CHALLENGES.includes(reject?.status))
    at.key('status').problem('CONFIG_VALUE', 'asks for a password, which the pod cannot check: use 403');
}
