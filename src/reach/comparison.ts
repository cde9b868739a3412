import { groupBy } from '../common/group-by.ts';

/** What another pod of the site has found when it was asked to try a path. */
export interface Opinion {
  readonly pod: string;
  readonly reaches: boolean;
  /** Whether it is neither cordoned nor stopping, and has its number tables. */
  readonly takesCalls: boolean;
}

/** One try of a path by several pods at the same moment. So a peer that dies or returns looks the same to all of them. */
export interface Survey {
  readonly reaches: boolean;
  /** Pods that have not answered are left out. */
  readonly opinions: readonly Opinion[];
}

/** What the surveys of one path have shown so far. */
export interface Comparison {
  /** `settled`: this pod is no worse off than the others, and no further survey is needed. */
  readonly state: 'doubted' | 'broken' | 'settled';
  /** The surveys in a row that speak for the next state. */
  readonly streak: number;
  /** The opinions in the last few surveys, the newest first. */
  readonly recent: readonly (readonly Opinion[])[];
  /** The last opinion of each pod. It reaches the path if it has done so in any of these surveys, since one probe may be lost. */
  readonly opinions: readonly Opinion[];
}

/** So many surveys in a row break a path. */
export const STREAK = 3;

export const DOUBTED: Comparison = { state: 'doubted', streak: 0, recent: [], opinions: [] };

/** Whether another pod has reached what this one has missed. */
export function isMissedHere({ opinions, reaches }: Survey): boolean {
  return !reaches && opinions.some((each) => each.reaches);
}

/** The comparison after a further survey. `toMend`: how many in a row mend a broken path. */
export function compared(former: Comparison, survey: Survey, toMend: number = STREAK): Comparison {
  const recent = [survey.opinions, ...former.recent].slice(0, STREAK);
  const opinions = [...groupBy(recent.flat(), ({ pod }) => pod)].map(([pod, ofPod]) => ({
    pod,
    reaches: ofPod.some(({ reaches }) => reaches),
    takesCalls: ofPod[0]?.takesCalls === true,
  }));
  return { ...nextState(former, isMissedHere(survey), toMend), recent, opinions };
}

function nextState(
  { state, streak }: Comparison,
  isMissed: boolean,
  toMend: number,
): Pick<Comparison, 'state' | 'streak'> {
  if (state === 'broken') {
    if (isMissed) return { state, streak: 0 };
    return streak + 1 < toMend ? { state, streak: streak + 1 } : { state: 'settled', streak: 0 };
  }
  if (!isMissed) return { state: 'settled', streak: 0 };
  return streak + 1 < STREAK ? { state, streak: streak + 1 } : { state: 'broken', streak: 0 };
}
