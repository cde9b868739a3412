import type { RehomeOutcome } from '../../../schema/reports/rehome-outcome.ts';
import type { DatedOutcome } from './peer-outcomes.ts';
import {
  callsIn,
  DECIDING_CALLS,
  failureIn,
  hasFailed,
  nextCanaryMs,
  RECENT_MS,
  REMEMBERED_MS,
  type Fault,
} from './peer-verdicts.ts';

// The rules of the brake, for moves to another pod and to another media relay alike.

/** The planned moves that are due. Times are in ms of the monotonic clock. */
export interface Moves {
  readonly beganMs: number;
  readonly nowMs: number;
  /** Nobody waits for the moves. So failovers count, too, and the pauses between the canaries of a failed peer grow. */
  readonly isOptional: boolean;
}

/**
 * The fault in the outcomes of a peer that stops its moves, if any. The outcomes since the moves began are also judged
 * alone, so that good moves just before do not outweigh failed canary calls.
 */
export function stoppingFault(
  outcomes: readonly DatedOutcome[],
  { beganMs, isOptional, nowMs }: Moves,
): Fault | undefined {
  const all = outcomes.filter(({ outcome }) => isOptional || outcome.isPlanned);
  if (isOptional && nowMs >= nextCanaryMs(all, RECENT_MS)) return undefined;
  return [0, isOptional ? REMEMBERED_MS : RECENT_MS]
    .map((agoMs) => failureIn(all, beganMs - agoMs))
    .find((fault) => fault && fault.failed >= DECIDING_CALLS);
}

/**
 * Counts the canary calls of a peer by their state. An outcome with the doubt `checking` is pending. A call with both
 * endpoints at the peer has followed only when both have, and a dead call is not counted.
 */
export function canaryProgress(
  outcomes: readonly RehomeOutcome[],
): Record<'followed' | 'failed' | 'open', number> {
  const moveOf = ({ attempt, call, relay }: RehomeOutcome): string => (relay ? `${call} ${attempt}` : call);
  const failures = outcomes.filter((each) => each.doubt !== 'checking' && hasFailed(each));
  const over = new Set(failures.map(moveOf));
  const open = outcomes.filter((each) => each.doubt === 'checking' && !over.has(moveOf(each)));
  const others = new Set([...over, ...open.map(moveOf)]);
  return {
    followed: callsIn(outcomes.filter((each) => !others.has(moveOf(each)))),
    failed: callsIn(failures.filter(({ doubt }) => doubt === undefined)),
    open: callsIn(open),
  };
}
