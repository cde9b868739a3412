const DEFAULT_LIMIT = 100;
/** Bounds the time that one answer takes from the event loop. */
const MAX_LIMIT = 10_000;

/** The query of a page that lists calls or phones. */
export interface ListQuery {
  /** How many entries the answer may have. */
  readonly limit: number;
  readonly filters: Readonly<Record<string, string | undefined>>;
}

/** Reads a query that may have `limit` and the given filters, or says what is wrong with it. */
export function readListQuery(query: URLSearchParams, keys: readonly string[]): ListQuery | string {
  const known = ['limit', ...keys];
  const unknown = [...query.keys()].find((key) => !known.includes(key));
  if (unknown !== undefined) return `unknown filter: ${unknown}; the filters are ${known.join(', ')}`;
  const { limit = String(DEFAULT_LIMIT), ...filters } = Object.fromEntries(query);
  if (!/^\d{1,5}$/.test(limit) || Number(limit) > MAX_LIMIT)
    return `limit must be a number up to ${String(MAX_LIMIT)}`;
  return { limit: Number(limit), filters };
}
