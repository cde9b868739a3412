import { describeViolations, historiesIn, violationsIn, type Violation } from '../judge.ts';
import { exceptionFor } from './exceptions.ts';
import { exposureOf, type Exposure } from './exposure.ts';
import { failuresIn, isDrop, SAFETY, UNDER_ANY_LOAD } from './harms.ts';
import { lateRehomes } from './late-rehomes.ts';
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
  readonly exposures: Exposure[];
  /** The CDRs of answered calls, and those of them whose end is a guess. */
  readonly bills: number;
  readonly estimates: number;
}

export function verdictOn(run: Recording): Verdict {
  const histories = historiesIn(run);
  const kept = run.leftovers.filter(({ call }) => call === '');
  const bills = histories.flatMap(({ cdrs }) => cdrs).filter(({ answer }) => answer !== '');
  const verdict: Verdict = {
    calls: histories.filter(({ invite }) => invite).length,
    bills: bills.length,
    estimates: bills.filter(({ endGuessed }) => endGuessed).length,
    exposures: [],
    failures: [],
    harms: [
      ...kept.map((remark) => ({ ...remark, rule: 'no pod keeps an ended call' })),
      ...run.unprotected.map((remark) => ({ ...remark, rule: 'an answer waits for its copy' })),
    ],
  };
  const binding = run.scenario.only === 'saturation' ? [...SAFETY, ...UNDER_ANY_LOAD] : SAFETY;
  for (const history of histories) {
    const harms = [...violationsIn(history), ...failuresIn(history), ...lateRehomes(history, run)];
    const isDropped = harms.some(isDrop);
    const exposure = exposureOf(history, run, isDropped);
    if (exposure) verdict.exposures.push(exposure);
    for (const harm of harms) {
      const violation = harm as Violation;
      const [text] = describeViolations({ violations: [violation] });
      const finding = { call: harm.call, rule: harm.rule, text };
      if (binding.includes(violation.rule)) verdict.failures.push(finding);
      else verdict.harms.push({ ...finding, exception: exceptionFor({ harm, history, isDropped, run }) });
    }
  }
  return verdict;
}
