import { h, type ComponentChild } from 'preact';
import type { ClusterView } from '../answers.ts';
import { timeOfDay } from './wording.ts';

const TONES = { critical: 'bad', warning: 'warn', note: 'ended' } as const;

/** Whether calls work, then what is wrong, worst first, and then the notes. */
export function ProblemsPanel({
  explained: all,
  verdict,
}: Pick<ClusterView, 'explained' | 'verdict'>): ComponentChild {
  const items = all.map(({ action, cost, pods, results = [], severity, since, what }, index) => {
    const origin = [
      pods.length > 0 && `seen by ${pods.join(', ')}`,
      since !== '' && `since ${timeOfDay(Date.parse(since))}`,
    ];
    return h(
      'li',
      null,
      h('span', { class: `badge ${TONES[severity]}` }, severity),
      ' ',
      h('b', null, what),
      ' ',
      h('span', { class: 'dim' }, origin.filter(Boolean).join(' ')),
      results.map((result) => h('p', null, `Result: ${result}`)),
      all[index + 1]?.action !== action && h('p', null, `${cost} ${action}`),
    );
  });
  return [
    h('p', { class: `verdict ${verdict.tone}` }, verdict.text),
    items.length > 0 &&
      h('section', { class: 'card problems', 'aria-label': 'Problems' }, h('ul', null, items)),
  ];
}
