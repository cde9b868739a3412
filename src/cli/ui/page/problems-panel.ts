import { h, type ComponentChild } from 'preact';
import type { ClusterView } from '../answers.ts';
import { timeOfDay } from './wording.ts';

/** What is wrong, worst first; nothing in a sound cluster. */
export function ProblemsPanel({ problems }: Pick<ClusterView, 'problems'>): ComponentChild {
  if (problems.length === 0) return null;
  const items = problems.map(({ action, cost, kind, pods, severity, since, what }, index) => {
    const origin = [
      pods.length > 0 && `seen by ${pods.join(', ')}`,
      since !== '' && `since ${timeOfDay(Date.parse(since))}`,
    ];
    return h(
      'li',
      null,
      h('span', { class: `badge ${severity === 'critical' ? 'bad' : 'warn'}` }, severity),
      ' ',
      h('b', null, what),
      ' ',
      h('span', { class: 'dim' }, origin.filter(Boolean).join(' ')),
      problems[index + 1]?.kind !== kind && h('p', null, `${cost} ${action}`),
    );
  });
  return h('section', { class: 'card problems', 'aria-label': 'Problems' }, h('ul', null, items));
}
