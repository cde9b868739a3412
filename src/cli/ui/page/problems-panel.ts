import { h, type ComponentChild } from 'preact';
import type { ClusterView } from '../answers.ts';
import { timeOfDay } from './wording.ts';

const TONES = { critical: 'bad', warning: 'warn', note: 'ended' } as const;

/** What is wrong, worst first, and then the notes. */
export function ProblemsPanel({ explained: all }: Pick<ClusterView, 'explained'>): ComponentChild {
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
  if (items.length === 0) return null;
  return h(
    'section',
    { 'aria-label': 'Problems' },
    h('h2', null, 'Problems'),
    h('ul', { class: 'card problems' }, items),
  );
}
