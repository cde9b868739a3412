import type { ConditionReason } from '../../schema/status/reasons.ts';
import { unmet, type Findings } from './status.ts';

/** Reasons that no waiting removes. A missing Secret is not among them: a pod gets a new one only after up to two minutes. */
const STALLING: readonly ConditionReason[] = [
  'SpecInvalid',
  'MovesHeld',
  'RolloutStuck',
  'PodsTooOld',
  'NumberTableRefused',
  'NameTaken',
  'ObjectRejected',
];

/** The conditions by which kstatus, and so Helm and Flux, judge a resource. It goes by the first that is True, so they are never both. */
export function progressFindings({ Accepted, Applied, Moving, Ready, UpToDate }: Findings): Findings {
  const open = [Accepted, UpToDate, Applied, Ready].filter((each) => each?.status === 'False');
  const stalling = [Moving, ...open].find((each) => each && STALLING.includes(each.reason));
  const [awaited] = open;
  const isDone = unmet('AsDesired', 'the spec is in force');
  if (stalling) return { Reconciling: stalling, Stalled: { ...stalling, status: 'True' } };
  return {
    Reconciling: awaited ? { ...awaited, status: 'True' } : isDone,
    Stalled: awaited ? unmet('AsDesired', 'nothing is in the way') : isDone,
  };
}
