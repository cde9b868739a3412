import { h, type ComponentChild } from 'preact';
import type { Ladder } from '../../../schema/reports/ladder.ts';
import { isolated } from './ladder-view.ts';
import { timeOfDay } from './wording.ts';

interface Props {
  ladders: readonly Ladder[];
  chosen: number;
  onChoose: (index: number) => void;
}

/** The calls that a search has found. They are radio buttons, so the arrow keys lead from one to the next. */
export function ResultsView({ ladders, chosen, onChoose }: Props): ComponentChild {
  const lines = ladders.map(({ startMs, method, from, to, status, outcome }, index) => {
    const onChange = (): void => {
      onChoose(index);
    };
    return h(
      'label',
      null,
      h('input', { type: 'radio', name: 'call', class: 'unseen', checked: index === chosen, onChange }),
      h('time', null, timeOfDay(startMs)),
      h('span', { class: 'dim' }, isolated(method)),
      h('span', null, isolated(from)),
      h('span', null, '→ ', isolated(to)),
      h('span', { class: `badge ${outcome.state}` }, `${status || ''} ${outcome.state}`),
    );
  });
  return h('div', { class: 'card results', role: 'radiogroup', 'aria-label': 'Calls' }, lines);
}
