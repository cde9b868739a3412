import { useEffect, useState } from 'preact/hooks';
import { periodFilters } from '../../calls/since.ts';
import { ROWS_PER_PAGE, type CallList } from '../answers.ts';
import { ask, repeatSearch } from './ask.ts';
import { edgeIn, heldStill, NEW_FEED, newsQuery, withNews, type CallFeed } from './call-feed.ts';
import type { Place } from './place.ts';
import { isListInUse } from './results-view.ts';
import { reasonOf } from './wording.ts';

/** The rows of a page, and one more if there is another page. */
export interface LiveList extends Omit<CallFeed, 'known'> {
  /** Whether newer rows are held back, because the user points at the list or moves through it. */
  readonly hasWaiting: boolean;
  /** Why the last question has failed; empty if it has not. */
  readonly problem: string;
}

const NOTHING: LiveList = { ...NEW_FEED, hasWaiting: false, problem: '' };

/** Follows the calls of a place, anew in each `round`. */
export function useLiveList(place: Place, round: number): LiveList {
  const key = [round, place.search, ...place.pages].join(' ');
  const [last, setLast] = useState({ key, list: NOTHING });
  useEffect(() => {
    const list = new FollowedList(place);
    return repeatSearch(async (signal) => {
      await list.refresh(signal);
      if (!signal.aborted) setLast({ key, list: list.shown });
    });
  }, [key]);
  return last.key === key ? last.list : NOTHING;
}

class FollowedList {
  shown = NOTHING;
  readonly #place: Place;
  readonly #searchedMs = Date.now();
  #newest = NEW_FEED;
  /** While newer rows wait: a feed that ends at the top row, so that it has the shown rows however many calls begin. */
  #held: CallFeed | undefined;

  constructor(place: Place) {
    this.#place = place;
  }

  async refresh(signal: AbortSignal): Promise<void> {
    try {
      const feed = await this.#fetch(signal);
      const rows = this.#isInUse || this.#held ? heldStill(this.shown.rows, feed) : pageOf(feed);
      this.shown = { ...feed, rows, hasWaiting: this.#held !== undefined, problem: '' };
    } catch (error) {
      this.shown = { ...this.shown, problem: reasonOf(error) };
    }
  }

  get #isInUse(): boolean {
    return this.shown.rows.length > 0 && isListInUse();
  }

  async #fetch(signal: AbortSignal): Promise<CallFeed> {
    if (!this.#isInUse) this.#held = undefined;
    if (!this.#held) {
      const before = this.#newest;
      this.#newest = await this.#extended(before, signal);
      const shown = heldStill(this.shown.rows, this.#newest);
      const hasNew = pageOf(this.#newest).some(({ id }) => !shown.some((row) => row.id === id));
      if (!this.#isInUse || !hasNew) return this.#newest;
      this.#held = before;
    }
    const topMs = Math.max(...this.shown.rows.map(({ startMs }) => startMs));
    this.#held = await this.#extended(this.#held, signal, topMs);
    return this.#held;
  }

  /** Times are read here, in the time zone in which the page shows them. Rejects with UsageError. */
  async #extended(feed: CallFeed, signal: AbortSignal, topMs?: number): Promise<CallFeed> {
    const filters = new URLSearchParams(this.#place.search);
    for (const [name, ms] of periodFilters(filters, this.#searchedMs, { since: 'Since', until: 'Until' }))
      filters.set(name, ms);
    const edge = this.#place.pages.map(edgeIn).at(-1);
    const untilMs = topMs ?? edge?.startMs;
    if (untilMs !== undefined) filters.set('until', String(untilMs));
    return withNews(feed, await ask<CallList>(`calls?${newsQuery(feed, filters).toString()}`, signal), edge);
  }
}

function pageOf({ rows }: CallFeed): CallList['rows'] {
  return rows.slice(0, ROWS_PER_PAGE + 1);
}
