// Some effects in the catalogue depend on facts that one pod cannot know. The reports of all pods settle them.

import { podNameOf } from '../../schema/base/member-id.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { ANY_MAY_FAIL, NEW_MAY_FAIL, type Effect } from '../../schema/reports/problem-effects.ts';
import { effectOf } from '../../schema/reports/problem-kinds.ts';
import type { Entry } from './explained-problems.ts';

/** An effect, with the subject of its problem. */
export type CountedEffect = Effect & Pick<Entry, 'subject'>;

/** The effects of these entries, without `ownerless` and `needRelay`. `pods` are those that have answered. */
export function countedEffects(entries: readonly Entry[], pods: readonly PodDetails[]): CountedEffect[] {
  const counted = entries.map((entry) => ({
    // Without any relay there is nothing left to protect.
    ...(effectOf(entry).newCalls === 'needRelay' && pods.some(lacksRelay) ? ANY_MAY_FAIL : effectOf(entry)),
    subject: entry.subject,
    newCalls: newCallsOf(entry, pods),
    liveCalls: liveCallsOf(entry, pods),
  }));
  return lacksHolder(pods) ? [...counted, { ...NEW_MAY_FAIL, subject: '' }] : counted;
}

function newCallsOf(entry: Entry, pods: readonly PodDetails[]): Effect['newCalls'] {
  const { newCalls } = effectOf(entry);
  if (newCalls === 'needRelay') return pods.some(lacksRelay) ? 'mayFail' : 'work';
  if (newCalls !== 'failAtRelays') return newCalls;
  const serving = pods.filter(({ ready, role }) => ready && role === 'proxy');
  return serving.every(({ pod }) => entry.pods.includes(podNameOf(pod))) ? newCalls : 'mayFail';
}

function liveCallsOf(entry: Entry, pods: readonly PodDetails[]): Effect['liveCalls'] {
  const { liveCalls } = effectOf(entry);
  if (liveCalls === 'needRelay') return pods.some(lacksRelay) ? 'mayFail' : 'work';
  if (liveCalls !== 'ownerless') return liveCalls;
  // An isolated pod reports its shards as out of service even if the other pods have taken them over.
  const shards = pods.flatMap((pod) => pod.shards);
  const served = new Set(shards.filter(({ acting }) => acting).map(({ shard }) => shard));
  return shards.some(({ shard }) => !served.has(shard)) ? 'cutOff' : 'work';
}

function lacksRelay({ mediaRelays }: PodDetails): boolean {
  return mediaRelays.some(({ target }) => !mediaRelays.some((each) => each.up && each.target === target));
}

/** Whether no running pod has a floating address that one of them has had. The problem for that takes up to a minute. */
function lacksHolder(pods: readonly PodDetails[]): boolean {
  const floating = pods.flatMap(({ contacts }) => contacts).filter(({ holders }) => holders !== undefined);
  return floating.some(
    ({ address }) => !floating.some((each) => each.address === address && each.holders?.length),
  );
}
