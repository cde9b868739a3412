import type { LadderGap } from '../../schema/reports/ladder.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import { isFirstRequest, messagesOf, outlinedIn, type CallStory } from './call-story.ts';

/** When a call or request began, in ms since 1970. */
export function startOf({ steps }: CallStory): number {
  const firstMs = steps[0]?.atMs ?? 0;
  if (messagesOf(steps).some((message) => message.direction === 'received' && isFirstRequest(message)))
    return firstMs;
  return Math.min(firstMs, ...outlinedIn(steps).map(({ atMs, outline }) => atMs - outline.ageMs));
}

/** Where messages are missing in a ladder, and why. `answered`: the names of the pods that could be asked. */
export function gapsOf(story: CallStory, answered: ReadonlySet<string>): LadderGap[] {
  const startMs = startOf(story);
  const lost = lostPods(story).map(({ pod, untilMs }): LadderGap => {
    const fate = answered.has(pod)
      ? 'has restarted or filled its buffer since'
      : 'is gone or does not answer';
    const atMs = story.steps.findLast((step) => step.atMs < untilMs)?.atMs ?? startMs;
    return {
      kind: 'gap',
      atMs,
      text: `${pod} had the call, and ${fate}: its messages are missing`,
    };
  });
  if (story.isShortened)
    return [{ kind: 'gap', atMs: startMs, text: 'older messages are left out' }, ...lost];
  if (lost.length > 0 || messagesOf(story.steps).some(isFirstRequest)) return lost;
  return [{ kind: 'gap', atMs: startMs, text: 'no pod has the first messages any more' }];
}

/** The pods that had the call before it was taken over, and have nothing of that time. */
function lostPods({ steps }: CallStory): { pod: string; untilMs: number }[] {
  const untilMs = new Map<string, number>();
  for (const { atMs, outline } of outlinedIn(steps).toReversed())
    for (const pod of outline.formerPods) untilMs.set(podNameOf(pod), atMs);
  return [...untilMs]
    .filter(([pod, atMs]) => !steps.some((step) => step.pod === pod && step.atMs < atMs))
    .map(([pod, atMs]) => ({ pod, untilMs: atMs }));
}
