import type { ClusterView, PodView } from '../answers.ts';
import { counted } from './wording.ts';

/** What the top of the page and its tab say. */
export interface Headline {
  readonly title: string;
  readonly summary: string;
  /** Whether the page is up to date; absent before the first answer. */
  readonly badge?: { readonly text: string; readonly tone: 'good' | 'warn' | 'bad' };
}

/** `problem` says why the page may be out of date; it is empty if the page is not. */
export function headlineOf(view: ClusterView | undefined, problem: string): Headline {
  const summary = view ? summaryOf(view) : '';
  if (problem !== '')
    return { title: 'Out of date · Rehome', summary, badge: { text: 'out of date', tone: 'bad' } };
  if (!view) return { title: 'Rehome', summary };
  const title = view.verdict.tone === 'good' ? 'Rehome' : `⚠ ${view.verdict.text} · Rehome`;
  if (view.pods.every(isSilent)) return { title, summary, badge: { text: 'no answer', tone: 'bad' } };
  return {
    title,
    summary,
    badge: lacksCalls(view) ? { text: 'incomplete', tone: 'warn' } : { text: 'live', tone: 'good' },
  };
}

function summaryOf(view: ClusterView): string {
  const { clusters, pods } = view;
  if (pods.every(isSilent))
    return [...clusters, `0 of ${counted(pods.length, 'pod')} answer`, 'calls unknown'].join(' · ');
  const calls = counted(
    pods.reduce((sum, { answered, ringing }) => sum + answered + ringing, 0),
    'call',
  );
  const ready = `${pods.filter(({ state }) => state === 'ready').length} of ${counted(pods.length, 'pod')} ready`;
  return [...clusters, ready, lacksCalls(view) ? `at least ${calls}` : calls].join(' · ');
}

/** Whether a pod that does not answer may have calls. It has none once other pods act for all its shards. */
function lacksCalls({ pods, shards }: ClusterView): boolean {
  const silent = pods.filter((pod) => isSilent(pod) && !pod.isWitness);
  return silent.length > 0 && (shards.length === 0 || shards.some(({ isActing }) => !isActing));
}

function isSilent({ state }: PodView): boolean {
  return state === 'silent';
}
