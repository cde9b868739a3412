import { h, type ComponentChild } from 'preact';
import type { CallRow } from '../answers.ts';
import { isolated } from './ladder-view.ts';
import { timeOfDay, utcTime } from './wording.ts';

const TITLES = ['Began', 'From', 'To', 'Target', 'Duration', 'State or cause'];

interface Props {
  rows: readonly CallRow[];
  /** The Call-ID of the selected row. */
  chosen: string;
  onChoose: (callId: string) => void;
}

/** The calls that a search has found. They are radio buttons, so the arrow keys lead from one to the next. */
export function ResultsView({ rows, chosen, onChoose }: Props): ComponentChild {
  const lines = rows.map(({ callId, duration, from, id, result, startMs, target, to, tone }) => {
    const onChange = (): void => {
      onChoose(callId);
    };
    return h(
      'label',
      { key: id },
      h('input', { type: 'radio', name: 'call', class: 'unseen', checked: callId === chosen, onChange }),
      h('time', { title: utcTime(startMs) }, timeOfDay(startMs)),
      h('span', null, isolated(from)),
      h('span', null, '→ ', isolated(to)),
      h('span', { class: 'dim' }, target),
      h('span', { class: 'dim' }, duration),
      h('span', { class: `badge ${tone}`, title: result }, isolated(result)),
    );
  });
  const titles = h(
    'header',
    { class: 'dim', 'aria-hidden': 'true' },
    TITLES.map((title) => h('span', null, title)),
  );
  return h('div', { class: 'card results', role: 'radiogroup', 'aria-label': 'Calls' }, titles, lines);
}
