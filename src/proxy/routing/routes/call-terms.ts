import { shortestLimit } from '../../../dialog/record/billing.ts';
import { type CallTerms } from '../../../dialog/record/billing-record.ts';
import type { Route } from './routes.ts';
import { routedBy } from './table-outcome.ts';

/** What a route, its table and its hook say about a call to its target; undefined if they say nothing. */
export function termsOfRoute({ origin: { answered, config, rows }, target }: Route): CallTerms | undefined {
  if (!answered && !rows && config.maxDurationMs === undefined) return undefined;
  const row = rows?.find((each) => each.target === target);
  return {
    row: row && routedBy(row),
    fields: answered?.fields ?? [],
    maxDurationMs: shortestLimit(config.maxDurationMs, answered?.maxDurationMs),
  };
}
