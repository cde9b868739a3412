import { h, type ComponentChild } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Ladder } from '../../../schema/reports/ladder.ts';
import type { CallRow } from '../answers.ts';
import { ask, pause, repeatSearch } from './ask.ts';
import { LadderView, LEGEND } from './ladder-view.ts';
import { saveAsHtml, saveAsPcap } from './save.ts';
import { localTime, reasonOf } from './wording.ts';

/** How long a row has to be selected before its ladder is asked for, in ms. The arrow keys pass rows faster. */
const DWELL_MS = 120;

const SHARING =
  'Saved files mask passwords, keys, PINs and keyed digits, but show numbers, names and addresses. The link has the secret of this page: whoever can open it sees all calls. To share one call, save it.';

/** Body of GET ladders. */
interface Found {
  ladders: Ladder[];
  failures: string[];
}

/** What the page knows of an open call. */
interface Followed extends Found {
  note: string;
  /** Whether the last question has not confirmed the ladder. */
  isStale: boolean;
}

interface Props {
  callId: string;
  /** The rows that have this Call-ID. */
  attempts: readonly CallRow[];
}

/** The ladder of one call, with its link and its files. */
export function CallView({ callId, attempts }: Props): ComponentChild {
  const { isStale, note, ...found } = useLadder(callId, attempts.map(({ id, result }) => id + result).join());
  const [ladder] = found.ladders;
  const hasMessages = ladder?.rows.some(({ kind }) => kind === 'message') === true;
  const links = ladder && [
    h('a', { href: location.hash }, 'Link'),
    h(
      'button',
      {
        disabled: !hasMessages,
        onClick: () => {
          saveAsPcap(ladder);
        },
      },
      'Save as pcap',
    ),
    h('button', { onClick: () => void saveAsHtml(ladder, found.failures) }, 'Save as HTML'),
  ];
  return h(
    'div',
    { class: 'card call' },
    h('nav', null, h('p', { class: 'dim' }, note), links),
    ladder && h('small', { class: 'dim' }, SHARING),
    attempts.length > 1 &&
      h(
        'p',
        null,
        `${attempts.length} rows have this Call-ID. The ladder shows all of them, and its last line is about the newest.`,
      ),
    ladder && h('div', { class: isStale ? 'stale' : '' }, h(LadderView, { ladder, timeText: localTime })),
  );
}

/**
 * Follows a Call-ID, also after the end of its call, since the caller may try again with it. It asks at once when `rows` change,
 * so that the list and the ladder agree. The ladder stays if the pods no longer have the call.
 */
function useLadder(callId: string, rows: string): Followed {
  const [followed, setFollowed] = useState<Followed>({
    ladders: [],
    failures: [],
    note: 'Asking the pods…',
    isStale: false,
  });
  useEffect(
    () =>
      repeatSearch(async (signal) => {
        await pause(DWELL_MS);
        const news = await ask<Found>(`ladders?${new URLSearchParams({ callId }).toString()}`, signal).catch(
          reasonOf,
        );
        if (!signal.aborted) setFollowed((old) => withNews(old, news));
      }),
    [rows],
  );
  return followed;
}

/** `news` is the answer to a question, or why there is none. */
function withNews(old: Followed, news: Found | string): Followed {
  if (typeof news !== 'string' && news.ladders.length > 0) return { ...news, note: LEGEND, isStale: false };
  const why = typeof news === 'string' ? news : absenceText(news);
  const isStale = old.ladders[0]?.outcome.state === 'open';
  return { ...old, note: isStale ? `This ladder is out of date. ${why}` : why, isStale };
}

function absenceText({ failures }: Found): string {
  const missing = failures.length === 0 ? '' : `, but it may be on another one (${failures.join('; ')})`;
  return `No pod that has answered knows this call${missing}. The page keeps asking.`;
}
