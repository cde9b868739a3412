import { h, type ComponentChild } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Ladder } from '../../../schema/reports/ladder.ts';
import type { SearchAnswer } from '../answers.ts';
import { ask, repeat } from './ask.ts';
import { LadderView, LEGEND } from './ladder-view.ts';
import { ResultsView } from './results-view.ts';
import { SearchForm } from './search-form.ts';
import { counted, reasonOf, timeOfDay } from './wording.ts';

/** Pause between two questions about the chosen call, while it is open. */
const FOLLOW_PAUSE_MS = 2000;

interface Search {
  /** The newest first. */
  ladders: Ladder[];
  failures: string[];
  /** Index of the ladder that is shown. */
  chosen: number;
  /** How the search went. */
  summary: string;
}

const NOTHING: Search = { ladders: [], failures: [], chosen: 0, summary: '' };

/** The search, its results, and the ladder of the chosen call. */
export function CallsPanel(): ComponentChild {
  const [query, setQuery] = useState(new URLSearchParams());
  const [search, setSearch] = useState(NOTHING);
  const ladder = search.ladders[search.chosen];

  useEffect(() => {
    const replaced = new AbortController();
    setSearch({ ...NOTHING, summary: 'Asking the pods…' });
    void find(query, replaced.signal).then((found) => {
      if (!replaced.signal.aborted) setSearch(found);
    });
    return () => {
      replaced.abort();
    };
  }, [query]);

  useEffect(() => {
    if (ladder?.outcome.state !== 'open') return undefined;
    return repeat(async (signal) => {
      const news = await find(new URLSearchParams({ callId: ladder.callId }), signal);
      if (!signal.aborted) setSearch((old) => updated(old, news));
    }, FOLLOW_PAUSE_MS);
  }, [ladder?.callId, ladder?.outcome.state]);

  const onChoose = (chosen: number): void => {
    setSearch((old) => ({ ...old, chosen }));
  };
  return [
    h(SearchForm, { onSearch: setQuery }),
    h('p', { class: 'dim', role: 'status' }, search.summary),
    search.failures.map((failure) => h('p', { class: 'notice' }, failure)),
    ladder && [
      h(ResultsView, { ladders: search.ladders, chosen: search.chosen, onChoose }),
      h('div', { class: 'card call' }, saveLink(ladder), h(LadderView, { key: search.chosen, ladder })),
    ],
  ];
}

async function find(query: URLSearchParams, signal: AbortSignal): Promise<Search> {
  try {
    const answer = await ask<SearchAnswer>(`ladders?${query.toString()}`, signal);
    const { ladders, failures } = answer;
    return { ladders: ladders.toReversed(), failures, chosen: 0, summary: summaryOf(answer) };
  } catch (error) {
    return { ...NOTHING, failures: [reasonOf(error)] };
  }
}

function summaryOf({ ladders, hasMore, keptSinceMs }: SearchAnswer): string {
  if (ladders.length > 0) {
    const results = counted(ladders.length, 'result');
    return `${hasMore ? `The newest ${results}` : results} at ${timeOfDay(Date.now())}. ${LEGEND}`;
  }
  if (keptSinceMs === undefined) return 'Nothing matches.';
  return `Nothing matches. The pods have all calls since ${new Date(keptSinceMs).toLocaleString()}.`;
}

/** A search with the newer ladder of its chosen call. The old one stays if the pods no longer have the call. */
function updated(search: Search, { ladders, failures }: Search): Search {
  const newer = ladders.find(({ method }) => method === search.ladders[search.chosen]?.method);
  return { ...search, failures, ladders: newer ? search.ladders.with(search.chosen, newer) : search.ladders };
}

function saveLink({ callId }: Ladder): ComponentChild {
  const href = `ladders.html?${new URLSearchParams({ callId }).toString()}`;
  return h('a', { class: 'save', href, download: 'sip-trace.html' }, 'Save as HTML');
}
