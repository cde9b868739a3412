// What the problems and the traffic say about targets that do not work, and about their calls.

import { sumOf } from '../../common/sum.ts';
import type { PodNote, PodProblem } from '../../schema/reports/listed-problem.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { effectOf } from '../../schema/reports/problem-kinds.ts';

type Listed = Pick<PodNote | PodProblem, 'kind' | 'severity' | 'since' | 'subject'>;
type Pods = readonly Pick<PodDetails, 'traffic'>[];

/** The target that a problem shows to connect no calls; undefined if it shows none. */
export function stoppedTargetOf(problem: Listed): string | undefined {
  // The subject is the name of the target, or a peer and a diagnosis.
  const [, name, ofPeer] = /^(\S+)$|^target (\S+) \S+$/.exec(problem.subject) ?? [];
  return effectOf(problem).newCalls === 'failAtTarget' ? (name ?? ofPeer) : undefined;
}

/** What becomes of the calls to targets that do not work. */
export interface Fate {
  /** The working targets to which calls go on. */
  readonly overflow: readonly string[];
  /** Whether calls fail. */
  readonly isLosing: boolean;
  /** The further targets that have answered a call since the problems began. */
  readonly working: readonly string[];
}

/** The fate of the calls to `targets`, as far as the reports show it. `problems` are all problems of the cluster. */
export function fateOf(targets: readonly string[], problems: readonly Listed[], pods: Pods): Fate {
  const stopped = new Set(problems.map(stoppedTargetOf));
  const own = problems.filter((problem) => targets.includes(stoppedTargetOf(problem) ?? ''));
  const since =
    own
      .map((problem) => problem.since)
      .sort()
      .at(-1) ?? '';
  const all = pods.flatMap(({ traffic }) => traffic);
  const reports = all.filter(({ target }) => targets.includes(target));
  const overflow = [...new Set(reports.flatMap(({ wentOnTo = [] }) => wentOnTo))].filter(
    (next) => !stopped.has(next),
  );
  const answering = new Set(
    all.filter(({ answeredAt = '' }) => answeredAt > since).map(({ target }) => target),
  );
  const isUnanswered =
    reports.some(({ asr = 1 }) => asr < 1) && !targets.some((target) => answering.has(target));
  return {
    overflow,
    isLosing: sumOf(reports, ({ lost = 0 }) => lost) > 0 || (overflow.length === 0 && isUnanswered),
    working: [...answering].filter((target) => !stopped.has(target) && !overflow.includes(target)),
  };
}

/** A fate as a sentence, in which `whose` stands for the targets; '' if nothing is known. */
export function fateText({ isLosing, overflow }: Fate, whose: 'Its' | 'Their'): string {
  if (overflow.length === 0) return isLosing ? `Calls to ${whose === 'Its' ? 'it' : 'them'} fail.` : '';
  const next = overflow.length === 1 ? overflow.join() : 'other targets';
  return `${whose} calls go on to ${next}${isLosing ? ', but some have failed' : ''}.`;
}
