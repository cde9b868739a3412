import { h, type ComponentChild } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ROWS_PER_PAGE, type CallList } from '../answers.ts';
import { ask, repeat } from './ask.ts';
import { CallView, linkTo } from './call-view.ts';
import { ResultsView } from './results-view.ts';
import { SearchForm } from './search-form.ts';
import { counted, reasonOf, timeOfDay } from './wording.ts';

const LIST_PAUSE_MS = 2000;
/**
 * How far each query for ended calls overlaps the last, in ms. A CDR may be written a while after the end of its call,
 * and clocks differ.
 */
const OVERLAP_MS = 15_000;
const NOTHING: CallList = { rows: [], failures: [], atMs: 0 };

/** The search, a page of its results, and the call that the URL names. */
export function CallsPanel(): ComponentChild {
  // The query of the page that is shown, and then those of the newer ones.
  const [pages, setPages] = useState(['']);
  const [query = ''] = pages;
  const list = useCallList(query);
  const callId = useLinkedCall();
  const rows = list.rows.slice(0, ROWS_PER_PAGE);
  const next = list.rows[ROWS_PER_PAGE];
  const older = new URLSearchParams(query);
  older.set('until', new Date(next?.startMs ?? 0).toISOString());
  const turn = (text: string, to: string[], disabled: boolean): ComponentChild =>
    h('button', { disabled, onClick: setPages.bind(undefined, to) }, text);
  const onSearch = (search: URLSearchParams): void => {
    setPages([search.toString()]);
    location.hash = '';
  };
  const only = query !== '' && rows.length === 1 ? rows[0]?.callId : undefined;
  // A single result is opened through the URL, so that it stays open when other calls join the list, or while it
  // changes pods.
  useEffect(() => {
    if (only !== undefined) location.replace(`#${linkTo(only)}`);
  }, [only, pages]);
  return [
    h(SearchForm, { onSearch }),
    h(
      'nav',
      null,
      h('p', { class: 'dim', role: 'status' }, summaryOf(list, pages.length)),
      turn('Newer', pages.slice(1), pages.length === 1),
      turn('Older', [older.toString(), ...pages], !next),
    ),
    list.failures.map((failure) => h('p', { class: 'notice' }, failure)),
    rows.length > 0 &&
      h(ResultsView, { rows, chosen: callId, onChoose: (id) => (location.hash = linkTo(id)) }),
    callId !== '' && h(CallView, { key: callId, callId }),
  ];
}

function useLinkedCall(): string {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    addEventListener('hashchange', () => {
      setHash(location.hash);
    });
  }, []);
  return new URLSearchParams(hash.slice(1)).get('callId') ?? '';
}

/** The newest rows of a query, and one more if there is another page. Ended calls are fetched once, unless the missing pods change. */
function useCallList(query: string): CallList {
  const [last, setLast] = useState({ query, list: NOTHING });
  useEffect(() => {
    let known = NOTHING;
    let knownMs = 0;
    return repeat(async (signal) => {
      const news = await ask<CallList>(`calls?known=${knownMs}&${query}`, signal).catch((error: unknown) => ({
        ...NOTHING,
        failures: [reasonOf(error)],
      }));
      const all = [
        ...news.rows,
        ...known.rows.filter(({ isFinal }) => isFinal),
        ...news.rows.filter(({ isFinal }) => isFinal),
      ];
      const rows = [...new Map(all.map((row) => [row.id, row])).values()].sort(
        (one, other) => other.startMs - one.startMs,
      );
      // A call that has ended before the last row began cannot be on this page.
      const edgeMs = Math.max(news.atMs - OVERLAP_MS, rows[ROWS_PER_PAGE]?.startMs ?? 0);
      knownMs = news.failures.join() === known.failures.join() ? edgeMs : 0;
      known = { ...news, rows: rows.slice(0, ROWS_PER_PAGE + 1) };
      if (!signal.aborted) setLast({ query, list: known });
    }, LIST_PAUSE_MS);
  }, [query]);
  return last.query === query ? last.list : NOTHING;
}

function summaryOf({ atMs, failures, rows }: CallList, page: number): string {
  if (atMs === 0) return failures.length > 0 ? '' : 'Asking the pods…';
  const results = page > 1 || rows.length > ROWS_PER_PAGE ? `Page ${page}` : counted(rows.length, 'result');
  return `${results} at ${timeOfDay(atMs)}${failures.length > 0 ? ', without these pods:' : ''}`;
}
