import { h, type ComponentChild } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { ROWS_PER_PAGE, type CallRow } from '../answers.ts';
import { edgeText } from './call-feed.ts';
import { CallView } from './call-view.ts';
import { useLiveList, type LiveList } from './live-list.ts';
import { NO_CALL, usePlace } from './place.ts';
import { ResultsView } from './results-view.ts';
import { SearchForm } from './search-form.ts';
import { counted, timeOfDay } from './wording.ts';

/** The search, a page of its results, and the call that the URL names. */
export function CallsPanel(): ComponentChild {
  const [place, go] = usePlace();
  const [round, setRound] = useState(0);
  const { callId, pages, search } = place;
  const list = useLiveList(place, round);
  const rows = list.rows.slice(0, ROWS_PER_PAGE);
  const edge = list.rows.length > ROWS_PER_PAGE ? rows.at(-1) : undefined;
  const attempts = rows.filter((row) => row.callId === callId);
  const chosen = attempts.find(({ id }) => id === place.row) ?? attempts[0];
  const turn = (text: string, to: readonly string[], disabled: boolean): ComponentChild =>
    h('button', { disabled, onClick: go.bind(undefined, { search, pages: to, ...NO_CALL }, false) }, text);
  const onSearch = (typed: string): void => {
    go({ search: typed, pages: [], ...NO_CALL });
    setRound(round + 1);
  };
  const open = (row: CallRow, replaces: boolean): void => {
    go({ ...place, callId: row.callId, row: row.id }, replaces);
  };
  // The rows that the arrow keys pass share one entry of the history, and the search keeps its own.
  const onChoose = (row: CallRow, isByKeyboard: boolean): void => {
    open(row, isByKeyboard && callId !== '');
  };
  const only = search !== '' && callId === '' && rows.length === 1 ? rows[0] : undefined;
  // A single result is opened through the URL, so that it stays open when other calls join the list, or while it
  // changes pods.
  useEffect(() => {
    if (only) open(only, true);
  }, [only]);
  return [
    h(SearchForm, { search, onSearch }),
    h(
      'nav',
      { class: 'pages' },
      h('p', { class: 'dim', role: 'status' }, summaryOf(list, pages.length + 1)),
      turn('Newer', pages.slice(0, -1), pages.length === 0),
      turn('Older', edge ? [...pages, edgeText(edge)] : pages, !edge),
    ),
    rows.length > 0 &&
      h(ResultsView, { rows, chosen: chosen?.id ?? '', isStale: list.problem !== '', onChoose }),
    // Notices stand below the list, so that they do not move it.
    [list.problem, ...list.failures].filter(Boolean).map((text) => h('p', { class: 'notice' }, text)),
    callId !== '' && h(CallView, { key: `${callId} ${place.row}`, callId, attempts }),
  ];
}

function summaryOf({ atMs, failures, hasWaiting, isBlind, problem, rows }: LiveList, page: number): string {
  if (atMs === 0) return problem === '' ? 'Asking the pods…' : '';
  if (isBlind) return `No pod has answered at ${timeOfDay(atMs)}, so calls may be missing.`;
  const results = page > 1 || rows.length > ROWS_PER_PAGE ? `Page ${page}` : counted(rows.length, 'result');
  const missing = failures.length > 0 ? ', without some pods' : '';
  return hasWaiting
    ? `${results}${missing}. Newer calls wait until you leave the list.`
    : `${results} at ${timeOfDay(atMs)}${missing}`;
}
