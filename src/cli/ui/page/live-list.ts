import { useEffect, useState } from 'preact/hooks';
import { periodFilters } from '../../calls/since.ts';
import { ROWS_PER_PAGE, type CallList, type CallRow } from '../answers.ts';
import { ask, repeat } from './ask.ts';
import type { Place } from './place.ts';
import { isListInUse } from './results-view.ts';
import { reasonOf } from './wording.ts';

const LIST_PAUSE_MS = 2000;
/**
 * How far each query for ended calls overlaps the last, in ms. A CDR may be written a while after the end of its call,
 * and clocks differ.
 */
const OVERLAP_MS = 15_000;

/** The rows of a page, and one more if there is another page. */
export interface LiveList extends CallList {
  /** Whether newer rows are held back, because the user points at the list or moves through it. */
  readonly hasWaiting: boolean;
  /** Why the last question has failed; empty if it has not. */
  readonly problem: string;
}

const NOTHING: LiveList = { rows: [], failures: [], atMs: 0, hasWaiting: false, problem: '' };

/** Follows the calls of a place, anew in each `round`. Ended calls are fetched once, unless the missing pods change. */
export function useLiveList(place: Place, round: number): LiveList {
  const key = [round, place.search, ...place.pages].join(' ');
  const [last, setLast] = useState({ key, list: NOTHING });
  useEffect(() => {
    const searchedMs = Date.now();
    let [known, shown] = [NOTHING, NOTHING];
    let knownMs = 0;
    return repeat(async (signal) => {
      try {
        const news = await ask<CallList>(`calls?known=${knownMs}&${filtersOf(place, searchedMs)}`, signal);
        const rows = newestRows(known.rows, news.rows);
        // A call that has ended before the last row began cannot be on this page.
        const edgeMs = Math.max(news.atMs - OVERLAP_MS, rows[ROWS_PER_PAGE]?.startMs ?? 0);
        knownMs = news.failures.join() === known.failures.join() ? edgeMs : 0;
        known = { ...NOTHING, ...news, rows };
        shown = shown.rows.length > 0 && isListInUse() ? heldStill(shown, known) : known;
      } catch (error) {
        shown = { ...shown, problem: reasonOf(error) };
      }
      if (!signal.aborted) setLast({ key, list: shown });
    }, LIST_PAUSE_MS);
  }, [key]);
  return last.key === key ? last.list : NOTHING;
}

/** The query for a place. Its times are read here, in the time zone in which the page shows them. Throws UsageError. */
function filtersOf({ pages, search }: Place, nowMs: number): string {
  const filters = new URLSearchParams(search);
  for (const [name, ms] of periodFilters(filters, nowMs)) filters.set(name, ms);
  for (const page of pages) filters.set('until', page);
  return filters.toString();
}

function newestRows(known: readonly CallRow[], news: readonly CallRow[]): CallRow[] {
  const all = [...news, ...[...known, ...news].filter(({ isFinal }) => isFinal)];
  const ofCalls = new Set(all.flatMap(({ callId, id }) => (id === callId ? [] : callId)));
  return [...new Map(all.map((row) => [row.id, row])).values()]
    .filter(({ id }) => !ofCalls.has(id))
    .sort((one, other) => other.startMs - one.startMs)
    .slice(0, ROWS_PER_PAGE + 1);
}

/** The rows that are shown, each in its place, but with its latest state. */
function heldStill(shown: LiveList, latest: LiveList): LiveList {
  return {
    ...latest,
    rows: shown.rows.map((row) => latest.rows.find(({ id }) => id === row.id) ?? row),
    hasWaiting: latest.rows.some(({ id }) => !shown.rows.some((row) => row.id === id)),
  };
}
