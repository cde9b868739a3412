import { h, type ComponentChild } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Ladder } from '../../../schema/reports/ladder.ts';
import { ask, repeat } from './ask.ts';
import { LadderView, LEGEND } from './ladder-view.ts';
import { reasonOf } from './wording.ts';

/** Pause between two questions about a call, while it is open. */
const FOLLOW_PAUSE_MS = 2000;

const SHARING =
  'Saved files mask passwords, keys, PINs and keyed digits, but show numbers, names and addresses. The link has the secret of this page: whoever can open it sees all calls. To share one call, save it.';

/** The query or fragment of a URL that names a call. */
export function linkTo(callId: string): string {
  return new URLSearchParams({ callId }).toString();
}

/** The ladder of one call, with its link and its files. It stays if the pods no longer have the call. */
export function CallView({ callId }: { callId: string }): ComponentChild {
  const [ladder, setLadder] = useState<Ladder | undefined>(undefined);
  const [note, setNote] = useState('Asking the pods…');
  const query = linkTo(callId);
  useEffect(() => {
    let isOpen = false;
    const stop = repeat(async (signal) => {
      try {
        const [found] = (await ask<{ ladders: Ladder[] }>(`ladders?${query}`, signal)).ladders;
        setNote(found ? LEGEND : 'No pod that has answered knows this call.');
        setLadder((old) => found ?? old);
        if (found) isOpen = found.outcome.state === 'open';
        if (!isOpen) stop();
      } catch (error) {
        setNote(reasonOf(error));
      }
    }, FOLLOW_PAUSE_MS);
    return stop;
  }, []);
  const links = [
    h('a', { href: `#${query}` }, 'Link'),
    h('a', { href: `ladders.pcap?${query}`, download: 'sip-trace.pcap' }, 'Save as pcap'),
    h('a', { href: `ladders.html?${query}`, download: 'sip-trace.html' }, 'Save as HTML'),
  ];
  return h(
    'div',
    { class: 'card call' },
    h('nav', null, h('p', { class: 'dim' }, note), ladder && links),
    ladder && h('p', { class: 'dim' }, SHARING),
    ladder && h(LadderView, { ladder }),
  );
}
