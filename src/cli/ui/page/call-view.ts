import { h, type ComponentChild } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Ladder } from '../../../schema/reports/ladder.ts';
import { ask, pause, repeat } from './ask.ts';
import { LadderView, LEGEND } from './ladder-view.ts';
import { saveAsHtml, saveAsPcap } from './save.ts';
import { localTime, reasonOf } from './wording.ts';

/** Pause between two questions about a call, while it is open. */
const FOLLOW_PAUSE_MS = 2000;
/** The pause while no pod knows the call. It is longer, because each question makes the pods read all their CDRs. */
const UNKNOWN_PAUSE_MS = 8000;

const SHARING =
  'Saved files mask passwords, keys, PINs and keyed digits, but show numbers, names and addresses. The link has the secret of this page: whoever can open it sees all calls. To share one call, save it.';

/** Body of GET ladders. */
interface Found {
  ladders: Ladder[];
  failures: string[];
}

/** Settles with the last question. The command goes on with a question that the page has given up, so each waits for the last. */
let lastQuestion: Promise<unknown> = Promise.resolve();

/** The ladder of one call, with its link and its files. `attempts` is the number of rows that have its Call-ID. */
export function CallView({ callId, attempts }: { callId: string; attempts: number }): ComponentChild {
  const { note, found } = useLadder(callId);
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
    attempts > 1 &&
      h(
        'p',
        null,
        `${attempts} rows have this Call-ID. The ladder shows all of them, and its last line is about the newest.`,
      ),
    ladder && h(LadderView, { ladder, timeText: localTime }),
  );
}

/** Follows a call until it has ended and all pods have answered. Its ladder stays if the pods no longer have the call. */
function useLadder(callId: string): { note: string; found: Found } {
  const [found, setFound] = useState<Found>({ ladders: [], failures: [] });
  const [note, setNote] = useState('Asking the pods…');
  useEffect(() => {
    const stop = repeat(async (signal) => {
      try {
        const news = await askInTurn(callId, signal);
        const [ladder] = news.ladders;
        setNote(ladder ? LEGEND : 'No pod that has answered knows this call. The page keeps asking.');
        if (!ladder) await pause(UNKNOWN_PAUSE_MS - FOLLOW_PAUSE_MS);
        else setFound(news);
        if (ladder && ladder.outcome.state !== 'open' && news.failures.length === 0) stop();
      } catch (error) {
        setNote(reasonOf(error));
      }
    }, FOLLOW_PAUSE_MS);
    return stop;
  }, []);
  return { note, found };
}

function askInTurn(callId: string, signal: AbortSignal): Promise<Found> {
  const question = lastQuestion.then(() => {
    signal.throwIfAborted();
    return ask<Found>(`ladders?${new URLSearchParams({ callId }).toString()}`);
  });
  lastQuestion = question.catch(() => undefined);
  return question;
}
