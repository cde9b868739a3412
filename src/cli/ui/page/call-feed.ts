import { compareRows, newestFirst, ROWS_PER_PAGE, type CallList, type CallRow } from '../answers.ts';

/** More than a page, so that the page stays full if rows go. */
const KEPT_ROWS = 2 * ROWS_PER_PAGE;

/** The newest rows of a search, as far as the page has fetched them. Each ended call is fetched once. */
export interface CallFeed extends Omit<CallList, 'answered'> {
  /** When each pod has last answered. */
  readonly known: ReadonlyMap<string, number>;
  /** Whether no pod has answered the last question. */
  readonly isBlind: boolean;
}

export const NEW_FEED: CallFeed = { rows: [], failures: [], atMs: 0, known: new Map(), isBlind: false };

/** The row after which a further page begins. */
export type Edge = Pick<CallRow, 'id' | 'startMs'>;

export function edgeText({ id, startMs }: Edge): string {
  return `${startMs} ${id}`;
}

export function edgeIn(text: string): Edge {
  return { startMs: parseInt(text), id: text.replace(/^\d* ?/, '') };
}

/** The query for what a feed lacks. */
export function newsQuery({ known, rows }: CallFeed, filters: URLSearchParams): URLSearchParams {
  const query = new URLSearchParams(filters);
  // What was found only in messages has to be found there again, until it is final.
  const openMs = Math.min(
    ...rows.flatMap(({ isFinal, isTraced, startMs }) => (isTraced && !isFinal ? startMs : [])),
  );
  for (const [pod, atMs] of known) query.append('known', `${Math.min(atMs, openMs)} ${pod}`);
  const oldest = rows[KEPT_ROWS - 1];
  if (oldest) query.set('oldest', String(oldest.startMs));
  return query;
}

/** A feed with the answer to its `newsQuery`. Only the rows after `edge` count. */
export function withNews(feed: CallFeed, { answered, ...news }: CallList, edge?: Edge): CallFeed {
  const all = [...news.rows, ...[...feed.rows, ...news.rows].filter(({ isFinal }) => isFinal)];
  const ofCalls = new Set(all.flatMap(({ callId, id }) => (id === callId ? [] : callId)));
  const rows = newestFirst(all)
    .filter((row) => !ofCalls.has(row.id) && (!edge || (row.id !== edge.id && compareRows(edge, row) < 0)))
    .slice(0, KEPT_ROWS);
  return {
    ...news,
    rows,
    isBlind: answered.length === 0,
    known: new Map([...feed.known, ...answered.map((pod) => [pod, news.atMs] as const)]),
  };
}

/** The rows that are shown, each in its place, but with its latest state. */
export function heldStill(shown: readonly CallRow[], { rows }: CallFeed): CallRow[] {
  return shown.map((row) => {
    const latest =
      rows.find(({ id }) => id === row.id) ??
      rows.find(({ callId, id }) => callId === row.id && !shown.some((other) => other.id === id));
    return latest ?? (row.isFinal ? row : { ...row, duration: '', result: 'state unknown', tone: 'warn' });
  });
}
