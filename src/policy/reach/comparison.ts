import { groupBy } from '../../common/group-by.ts';
import { isBetter, mayBeRefusal, type Finding } from './entry.ts';

/** What another pod of the site has found when it was asked to try a path. */
export interface Opinion extends Finding {
  readonly pod: string;
  /** Whether it is neither cordoned nor stopping, and has its number tables. */
  readonly takesCalls: boolean;
}

/** One try of a path by several pods at the same moment. So a peer that dies or returns looks the same to all of them. */
export interface Survey {
  readonly own: Finding;
  /** Pods that have not answered are left out. */
  readonly opinions: readonly Opinion[];
}

/** What the surveys of one path have shown so far. */
export interface Comparison {
  /** `settled`: this pod is no worse off than the others, and no further survey is needed. */
  readonly state: 'doubted' | 'broken' | 'settled';
  /** How many surveys in a row support a change of `state`: failures while `doubted`, successes while `broken`. */
  readonly streak: number;
  /** The opinions in the last few surveys, the newest first. */
  readonly recent: readonly (readonly Opinion[])[];
  /**
   * The last opinion of each pod. It counts as `reached` if any survey in `recent` says so, since one probe may be
   * lost.
   */
  readonly opinions: readonly Opinion[];
}

/** This many surveys in a row without a response break a path. A refusal is no accident of the network, so one is enough. */
export const STREAK = 3;

export const DOUBTED: Comparison = { state: 'doubted', streak: 0, recent: [], opinions: [] };

/** Whether another pod has done better than this one. */
export function isMissedHere({ opinions, own }: Survey): boolean {
  return opinions.some((each) => isBetter(each, own));
}

/** The comparison after a further survey. `toMend`: how many in a row mend a broken path. */
export function compared(former: Comparison, survey: Survey, toMend: number = STREAK): Comparison {
  const recent = [survey.opinions, ...former.recent].slice(0, STREAK);
  const opinions = [...groupBy(recent.flat(), ({ pod }) => pod).values()].flatMap((ofPod) => {
    const [last] = ofPod;
    const best = ofPod.find(({ state }) => state === 'reached');
    return last ? { ...(best ?? last), takesCalls: last.takesCalls } : [];
  });
  const next = former.state === 'broken' ? whenBroken(former, survey, toMend) : whenDoubted(former, survey);
  return { ...next, recent, opinions };
}

type Progress = Pick<Comparison, 'state' | 'streak'>;

function whenDoubted({ streak }: Progress, survey: Survey): Progress {
  if (!isMissedHere(survey)) return { state: 'settled', streak: 0 };
  const isProven = survey.own.state === 'reached' || streak + 1 >= STREAK;
  return isProven ? { state: 'broken', streak: 0 } : { state: 'doubted', streak: streak + 1 };
}

function whenBroken({ streak }: Progress, survey: Survey, toMend: number): Progress {
  if (!showsRepair(survey)) return { state: 'broken', streak: 0 };
  return streak + 1 < toMend ? { state: 'broken', streak: streak + 1 } : { state: 'settled', streak: 0 };
}

/**
 * Whether a survey shows that a broken path works again. Only a response to this pod counts. That the other pods fail,
 * too, proves nothing: a firewall stays as it is while the server or the admitted pods are down.
 */
function showsRepair(survey: Survey): boolean {
  const { opinions, own } = survey;
  if (own.state !== 'reached' || isMissedHere(survey)) return false;
  return !mayBeRefusal(own.status) || opinions.some(({ state }) => state === 'reached');
}
