import { BRAKE_HOLDING, BRAKE_TRYING } from '../../schema/reports/rehome-outcome.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import type { PodView } from './pod-view.ts';

/** Whether a user wants a pod to give up its calls even if their peers do not follow. */
export function isForced({ object }: PodView): boolean {
  return object.metadata.annotations?.[ANNOTATIONS.forceMoves.key] !== undefined;
}

/** Why a pod keeps its calls, because a peer does not follow; undefined if it does not. */
export function whyHeld(pod: PodView): string | undefined {
  return refusalsOf(pod).find((why) => why.startsWith(BRAKE_HOLDING));
}

/** Whether a pod delays its handovers on purpose, so that they do not time out. */
export function isBraking(pod: PodView): boolean {
  return whyHeld(pod) !== undefined || refusalsOf(pod).includes(BRAKE_TRYING);
}

function refusalsOf(pod: PodView): string[] {
  return isForced(pod) ? [] : (pod.report?.refusedHandOvers.map(({ why }) => why) ?? []);
}
