import type { ConditionReason } from '../../schema/reports/problem-kinds.ts';
import type { ClusterConditionType, ShardConditionType } from '../../schema/status/reasons.ts';
import type { Condition } from '../../schema/status/status-schema.ts';
import { isEqual } from '../equal.ts';
import { timeOf } from '../views/pod-view.ts';

export type ConditionType = ClusterConditionType | ShardConditionType;

/** What a condition says. */
export interface Finding extends Pick<Condition, 'status' | 'message'> {
  reason: ConditionReason;
}

/** The conditions of an object by their types, in their order; undefined for one that it does not have. */
export type Findings = Partial<Record<ConditionType, Finding | undefined>>;

export function met(message: string, reason: ConditionReason = 'AsDesired'): Finding {
  return { status: 'True', reason, message };
}

export function unmet(reason: ConditionReason, message: string): Finding {
  return { status: 'False', reason, message };
}

export function undecided(reason: ConditionReason, message: string): Finding {
  return { status: 'Unknown', reason, message };
}

/** The conditions of an object. Each keeps its time of transition while its status stays the same. */
export function conditionsOf(
  findings: Findings,
  before: readonly Condition[] | undefined,
  observedGeneration: number,
  nowMs: number,
): Condition[] {
  return Object.entries(findings).flatMap(([type, finding]) => {
    if (finding === undefined) return [];
    const former = before?.find((each) => each.type === type);
    const lastTransitionTime =
      former?.status === finding.status ? former.lastTransitionTime : new Date(nowMs).toISOString();
    return { type, ...finding, observedGeneration, lastTransitionTime };
  });
}

/** The condition of a type; undefined if there is none. */
export function conditionIn(
  conditions: readonly Condition[] | undefined,
  type: ConditionType,
): Condition | undefined {
  return conditions?.find((each) => each.type === type);
}

/** Minimum interval between two writes that change only counts. */
const COUNTS_INTERVAL_MS = 10_000;

/** Whether a status must be written now, or when to check again. */
export interface WriteDecision {
  due: boolean;
  againAtMs: number;
}

/**
 * Decides whether a status is written now. A change of anything but counts is written at once, and a change of counts
 * at most once in ten seconds. `withoutCounts` removes the counts and `countedAt` from a status.
 */
export function decideWrite<T extends { countedAt?: string }>(
  before: T | undefined,
  desired: T,
  withoutCounts: (status: T) => unknown,
  nowMs: number,
): WriteDecision {
  if (before === undefined || !isEqual(withoutCounts(before), withoutCounts(desired)))
    return { due: true, againAtMs: Infinity };
  if (isEqual({ ...before, countedAt: '' }, { ...desired, countedAt: '' }))
    return { due: false, againAtMs: Infinity };
  const countedAtMs = timeOf(before.countedAt);
  const dueAtMs = countedAtMs + COUNTS_INTERVAL_MS;
  if (nowMs >= dueAtMs || nowMs < countedAtMs) return { due: true, againAtMs: Infinity };
  return { due: false, againAtMs: dueAtMs };
}
