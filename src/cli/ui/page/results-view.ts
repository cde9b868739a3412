import { h, type ComponentChild } from 'preact';
import { useEffect } from 'preact/hooks';
import type { CallRow } from '../answers.ts';
import { isolated } from './ladder-view.ts';
import { dayAndTime, localTime } from './wording.ts';

const TITLES = ['Began', 'From', 'To', 'Target', 'Duration', 'State or cause'];

interface Props {
  rows: readonly CallRow[];
  /** The id of the selected row. */
  chosen: string;
  isStale: boolean;
  onChoose: (row: CallRow, isByKeyboard: boolean) => void;
}

/** Whether the pointer is on the list, or one of its rows has the focus. */
export function isListInUse(): boolean {
  return document.querySelector('.results:is(:hover, :focus-within)') !== null;
}

/** The calls that a search has found. They are radio buttons, so the arrow keys lead from one to the next. */
export function ResultsView({ rows, chosen, isStale, onChoose }: Props): ComponentChild {
  // The list gets shorter when a ladder opens below it.
  useEffect(() => {
    document.querySelector('.results label:has(:checked)')?.scrollIntoView({ block: 'nearest' });
  }, [chosen]);
  const lines = rows.map((row) => {
    const { duration, from, id, result, startMs, target, to, tone } = row;
    const onChange = (event: Event): void => {
      onChoose(row, (event.target as Element).matches(':focus-visible'));
    };
    const onKeyDown = ({ key }: KeyboardEvent): void => {
      if (key === 'Enter') onChoose(row, true);
    };
    return h(
      'label',
      { key: id },
      h('input', {
        type: 'radio',
        name: 'call',
        class: 'unseen',
        checked: id === chosen,
        onChange,
        onKeyDown,
      }),
      h('time', { title: localTime(startMs) }, dayAndTime(startMs)),
      h('span', { class: 'party' }, isolated(from)),
      h('span', { class: 'party' }, '→\u00a0', isolated(to)),
      h('span', { class: 'dim', title: target }, target),
      h('span', { class: 'dim' }, duration),
      h('span', { class: `badge ${tone}`, title: result }, isolated(result)),
    );
  });
  const titles = h(
    'header',
    { class: 'dim', 'aria-hidden': 'true' },
    TITLES.map((title) => h('span', null, title)),
  );
  return h(
    'div',
    { class: `card results ${isStale ? 'stale' : ''}`, role: 'radiogroup', 'aria-label': 'Calls' },
    titles,
    lines,
  );
}
