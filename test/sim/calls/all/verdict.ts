import { describeViolations, historiesIn, violationsIn, type Violation } from '../judge.ts';
import { exceptionFor } from './exceptions.ts';
import { failuresIn, SAFETY } from './harms.ts';
import type { Recording } from './play.ts';

/** Something that has gone wrong. `call` is '' if it concerns no single call. */
export interface Finding {
  readonly call: string;
  readonly rule: string;
  readonly text: string;
  /** The exception of a single failure that covers it. */
  readonly exception?: string | undefined;
}

/** What the judge has found in a run. */
export interface Verdict {
  readonly calls: number;
  /** Broken safety rules, and errors of pods. One of them fails any series of runs. */
  readonly failures: Finding[];
  /** All else, which is counted. */
  readonly harms: Finding[];
}

export function verdictOn(run: Recording): Verdict {
  const histories = historiesIn(run);
  const kept = run.leftovers.filter(({ call }) => call === '');
  const verdict: Verdict = {
    calls: histories.filter(({ invite }) => invite).length,
    failures: [],
    harms: [
      ...kept.map((remark) => ({ ...remark, rule: 'no pod keeps an ended call' })),
      ...run.unprotected.map((remark) => ({ ...remark, rule: 'an answer waits for its copy' })),
    ],
  };
  for (const history of histories)
    for (const harm of [...violationsIn(history), ...failuresIn(history)]) {
      const violation = harm as Violation;
      const [text] = describeViolations({ violations: [violation] });
      const finding = { call: harm.call, rule: harm.rule, text };
      if (SAFETY.includes(violation.rule)) verdict.failures.push(finding);
      else verdict.harms.push({ ...finding, exception: exceptionFor(harm, history, run) });
    }
  return verdict;
}
