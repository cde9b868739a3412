import { h, render, type ComponentChild } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { ClusterView } from '../answers.ts';
import { ask, askAgain, repeat } from './ask.ts';
import { CallsPanel } from './calls-panel.ts';
import { ClusterPanel } from './cluster-panel.ts';
import { headlineOf, type Headline } from './headline.ts';
import { extended, type History } from './history.ts';
import { ProblemsPanel } from './problems-panel.ts';
import { reasonOf } from './wording.ts';

const LOOK_PAUSE_MS = 1000;
const ANSWER_WITHIN_MS = 8000;

function Page(): ComponentChild {
  const [history, setHistory] = useState<History | undefined>(undefined);
  /** Why the last look has failed; empty if it has not. */
  const [failure, setFailure] = useState('');
  const look = async (): Promise<void> => {
    try {
      const view = await ask<ClusterView>('cluster', AbortSignal.timeout(ANSWER_WITHIN_MS));
      setHistory((old) => extended(old, view, Date.now()));
      setFailure('');
    } catch (error) {
      setFailure(reasonOf(error));
    }
  };
  // A hidden page goes on, so that its tab shows an outage, and its changes have their true times.
  useLayoutEffect(() => repeat(look, () => LOOK_PAUSE_MS), []);
  // After a change of pods or shards, the list and the ladder must not wait for their next turn.
  useLayoutEffect(askAgain, [history?.changes[0]]);
  const view = failure === '' ? history?.view : undefined;
  const problem = view?.problem ?? failure;
  const isLive = problem === '';
  const headline = headlineOf(view, problem);
  useLayoutEffect(() => {
    document.title = headline.title;
  }, [headline.title]);
  return [
    heading(headline),
    !isLive && h('p', { class: 'notice', role: 'alert' }, problem),
    view && h('p', { class: `verdict ${view.verdict.tone}` }, view.verdict.text),
    h(
      'div',
      { class: 'panels' },
      // Problems stand beside the calls, so that a new one does not move the list under the pointer.
      h(
        'aside',
        { class: isLive ? '' : 'stale' },
        view && h(ProblemsPanel, view),
        history && h(ClusterPanel, { history }),
      ),
      h('main', null, h(CallsPanel, null)),
    ),
  ];
}

function heading({ badge, summary }: Headline): ComponentChild {
  return h(
    'header',
    { class: 'top' },
    h('h1', null, 'Rehome'),
    h('p', null, summary),
    badge && h('span', { class: `badge ${badge.tone}` }, badge.text),
  );
}

document.body.replaceChildren();
render(h(Page, null), document.body);
