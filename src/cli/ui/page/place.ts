import { useLayoutEffect, useState } from 'preact/hooks';

/** The fields of the search form. */
export const FIELDS = ['party', 'status', 'since', 'until', 'method'] as const;

/** What the page shows of the calls. The fragment of the URL holds all of it. */
export interface Place {
  /** The fields of the search as they were typed, as a query. */
  readonly search: string;
  /** For the second page and each further one, the last row of the page before it. */
  readonly pages: readonly string[];
  /** The call whose ladder is open; empty for none. */
  readonly callId: string;
  /** The id of its row, since several rows may have one Call-ID. */
  readonly row: string;
}

export const NO_CALL = { callId: '', row: '' } as const;

/** The place that the URL names, and a function that goes to another one. With `replaces`, Back skips the present one. */
export function usePlace(): [Place, (to: Place, replaces?: boolean) => void] {
  const [place, setPlace] = useState(placeInUrl);
  useLayoutEffect(() => {
    addEventListener('popstate', () => {
      setPlace(placeInUrl());
    });
  }, []);
  const go = (to: Place, replaces = false): void => {
    const link = linkTo(to);
    if (replaces || link === linkTo(place)) history.replaceState(null, '', link);
    else history.pushState(null, '', link);
    setPlace(to);
  };
  return [place, go];
}

/** The query with those of these values that are not empty. */
export function queryOf(values: readonly (readonly [name: string, value: string])[]): string {
  return new URLSearchParams(
    values.flatMap(([name, value]) => (value === '' ? [] : [[name, value]])),
  ).toString();
}

function placeInUrl(): Place {
  const query = new URLSearchParams(location.hash.slice(1));
  return {
    search: queryOf(FIELDS.map((name) => [name, query.get(name) ?? ''])),
    pages: query.getAll('page'),
    callId: query.get('callId') ?? '',
    row: query.get('row') ?? '',
  };
}

function linkTo({ callId, pages, row, search }: Place): string {
  const turned = pages.map((page) => ['page', page] as const);
  return `#${queryOf([...new URLSearchParams(search), ...turned, ['callId', callId], ['row', row]])}`;
}
