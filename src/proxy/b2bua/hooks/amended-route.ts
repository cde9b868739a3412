import { defined } from '../../../common/defined.ts';
import type { Rewrite } from '../../../dialog/rewriting/rewrite.ts';
import { chosenBy, type RouteAnswer } from '../../routing/routes/route-answer.ts';
import type { Route, RouteTable, Answered } from '../../routing/routes/routes.ts';
import type { TargetChoice } from '../../routing/routes/target-chooser.ts';

/** What the answer of a service changes in a route. Whatever it leaves out stays as it is. */
export interface Amendment extends Omit<Answered, 'rewrites'> {
  /** A summary of the answer, for traces and CDRs. */
  readonly note: string;
  readonly targets?: readonly string[] | undefined;
  readonly rewrite?: Rewrite | undefined;
}

/** Names of the targets of a route, in order. */
export function targetsOf(route: Route | undefined): string[] {
  return route ? [route.target, ...targetsOf(route.next)] : [];
}

/** The route as a service's answer changes it, or a refusal if all its targets have left the config meanwhile. */
export function amended(routes: RouteTable, route: Route, amendment: Amendment): TargetChoice {
  const { answered = { rewrites: [] } } = route.origin;
  const { note, rewrite, targets = targetsOf(route), ...said } = amendment;
  const rewrites = rewrite ? [...answered.rewrites, rewrite] : answered.rewrites;
  const origin = {
    ...route.origin,
    label: route.chosenBy,
    answered: { ...answered, ...defined(said), rewrites },
  };
  const changed = routes.withTargets({ origin }, targets, note);
  return changed
    ? { kind: 'route', route: changed }
    : refusal(route, note, { status: 503, rule: 'target_choice' });
}

/** A choice by which a request on this route is refused with `answer`. */
export function refusal(route: Route, note: string, answer: Omit<RouteAnswer, 'chosenBy'>): TargetChoice {
  return { kind: 'refusal', answer: { ...answer, chosenBy: chosenBy({ label: route.chosenBy }, note) } };
}
