import { h, type ComponentChild } from 'preact';
import type { PodView, ShardView } from '../answers.ts';
import { CURVE_LOOKS, type Curve, type History } from './history.ts';

const STATES: Readonly<Record<PodView['state'], { text: string; tone: string }>> = {
  ready: { text: 'ready', tone: 'good' },
  unready: { text: 'not ready', tone: 'warn' },
  draining: { text: 'draining', tone: 'warn' },
  silent: { text: 'no answer', tone: 'bad' },
};

/** A card for each pod, with its calls and shards. */
export function PodsView({ history: { view, curves } }: { history: History }): ComponentChild {
  const { pods, shards } = view;
  const most = Math.max(1, ...[...curves.values()].flat().map((count) => count ?? 0));
  const elsewhere = shards.filter(({ owner }) => !pods.some(({ name }) => name === owner));
  const cards = pods.map((pod) =>
    h(
      'li',
      { key: pod.name, class: `card pod ${pod.state}`, 'aria-label': pod.name },
      heading(pod),
      h('div', { class: 'load' }, calls(pod), curveView(curves.get(pod.name) ?? [], most)),
      shardList(shards.filter(({ owner }) => owner === pod.name)),
      pod.reason !== '' && h('p', { class: 'dim' }, pod.reason),
    ),
  );
  return h(
    'section',
    { 'aria-label': 'Pods' },
    h('h2', null, 'Pods'),
    pods.length === 0 ? h('p', { class: 'dim' }, 'No proxies found.') : h('ul', { class: 'pods' }, cards),
    h(
      'small',
      { class: 'dim' },
      'Each # is a shard: a share of the calls. It flashes when it moves, and is dashed while out of service.',
    ),
    elsewhere.length > 0 &&
      h(
        'div',
        { class: 'card' },
        h('p', { class: 'dim' }, 'Shards of other pods, or of none'),
        shardList(elsewhere),
      ),
  );
}

function heading({ name, site, state }: PodView): ComponentChild {
  const { text, tone } = STATES[state];
  return h(
    'header',
    null,
    h('h3', null, name, site !== '' && h('span', { class: 'dim' }, ` in ${site}`)),
    h('span', { class: `badge ${tone}` }, text),
  );
}

function calls({ state, isWitness, answered, ringing, legsAway }: PodView): ComponentChild {
  if (isWitness) return h('p', { class: 'dim' }, 'witness');
  if (state === 'silent') return h('p', { class: 'dim' }, h('b', null, '?'), ' calls');
  const total = answered + ringing;
  return h(
    'p',
    null,
    h('b', null, total.toLocaleString('en')),
    total === 1 ? ' call' : ' calls',
    ringing > 0 && h('small', null, `${ringing} ringing`),
    legsAway > 0 && h('small', { class: 'warn' }, `${legsAway} to re-INVITE`),
  );
}

/** The calls of a pod over time. All pods have the same scale, whose top is `most`. */
function curveView(curve: Curve, most: number): ComponentChild {
  const first = CURVE_LOOKS - curve.length + 1;
  // The line is broken where the pod did not answer.
  const runs: [x: number, y: number][][] = [[]];
  for (const [index, count] of curve.entries())
    if (count === undefined) runs.push([]);
    else runs.at(-1)?.push([first + index, most - count]);
  const shapes = runs
    .filter(({ length }) => length > 0)
    .map((run) => [
      h('polygon', { points: [[run[0]?.[0], most], ...run, [run.at(-1)?.[0], most]].join(' ') }),
      h('polyline', { points: run.join(' ') }),
    ]);
  return h(
    'svg',
    { viewBox: `1 0 ${CURVE_LOOKS - 1} ${most}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' },
    shapes,
  );
}

/** The shards of a pod. One that has just come to the pod is a new element, which the style sheet lets flash. */
function shardList(shards: readonly ShardView[]): ComponentChild {
  const items = shards.map(({ name, owner, epoch, isActing }) => {
    const title = `shard ${name}, owner ${owner || 'unknown'}, epoch ${epoch}${isActing ? '' : ', not known to act'}`;
    return h('li', { key: name, class: isActing ? 'acting' : '', title }, name.replace(/^.*-(?=\d+$)/, '#'));
  });
  return h('ul', { class: 'shards', 'aria-label': 'Shards' }, items);
}
