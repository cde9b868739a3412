import { describeViolations, historiesIn, violationsIn, type Violation } from '../judge.ts';
import { accountsOf } from '../peers/peer-plan.ts';
import type { History } from '../rules/history.ts';
import { exceptionFor } from './exceptions.ts';
import { exposureOf, type Exposure } from './exposure.ts';
import { failuresIn, isDrop, SAFETY, UNDER_ANY_LOAD } from './harms.ts';
import { lateRehomes } from './late-rehomes.ts';
import { limitFor } from './peer-limits.ts';
import { peerHarms, peerRuleFor } from './peer-rules.ts';
import type { Recording } from './play.ts';

/** Something that has gone wrong. `call` is '' if it concerns no single call. */
export interface Finding {
  readonly call: string;
  readonly rule: string;
  readonly text: string;
  /** The exception of a single failure, or the limit of a peer, that covers it. */
  readonly exception?: string | undefined;
}

/** The harm to some calls, which is counted. */
export interface Count {
  readonly calls: number;
  readonly harms: Finding[];
  /** The CDRs of answered calls, and those of them whose end is a guess. */
  readonly bills: number;
  readonly estimates: number;
}

/** What the judge has found in a run. */
export interface Verdict extends Count {
  /** Broken safety rules, and errors of pods. One of them fails any series of runs. */
  readonly failures: Finding[];
  readonly exposures: Exposure[];
  /** The calls of imperfect peers are counted apart, and have no exposures. */
  readonly ofPeers?: Count | undefined;
}

export function verdictOn(run: Recording): Verdict {
  const histories = historiesIn(run);
  const accounts = run.scenario.peers.flatMap(accountsOf);
  const isOfPeer = ({ call }: History): boolean => run.peerCalls.has(call) || accounts.includes(call);
  const verdict = verdictOnCalls(
    histories.filter((history) => !isOfPeer(history)),
    run,
  );
  const ofPeers = verdictOnCalls(histories.filter(isOfPeer), run);
  const kept = run.leftovers.filter(({ call }) => call === '');
  return {
    ...verdict,
    failures: [...verdict.failures, ...ofPeers.failures],
    harms: [
      ...kept.map((remark) => ({ ...remark, rule: 'no pod keeps an ended call' })),
      ...run.unprotected.map((remark) => ({ ...remark, rule: 'an answer waits for its copy' })),
      ...verdict.harms,
    ],
    ofPeers: run.scenario.peers.length > 0 ? ofPeers : undefined,
  };
}

/** All failures and harms, also those of imperfect peers. */
export function findingsIn({ failures, harms, ofPeers }: Verdict): Finding[] {
  return [...failures, ...harms, ...(ofPeers?.harms ?? [])];
}

function verdictOnCalls(histories: readonly History[], run: Recording): Verdict {
  const bills = histories.flatMap(({ cdrs }) => cdrs).filter(({ answer }) => answer !== '');
  const verdict: Verdict = {
    calls: histories.filter(({ invite }) => invite).length,
    bills: bills.length,
    estimates: bills.filter(({ endGuessed }) => endGuessed).length,
    exposures: [],
    failures: [],
    harms: [],
  };
  const binding = run.scenario.only === 'saturation' ? [...SAFETY, ...UNDER_ANY_LOAD] : SAFETY;
  for (const history of histories) {
    const harms = [
      ...violationsIn(history),
      ...failuresIn(history),
      ...lateRehomes(history, run),
      ...peerHarms(history, run),
    ];
    const isDropped = harms.some(isDrop);
    const exposure = exposureOf(history, run, isDropped);
    if (exposure) verdict.exposures.push(exposure);
    const peerRule = peerRuleFor(history, run);
    for (const harm of harms) {
      const violation = harm as Violation;
      const [text] = describeViolations({ violations: [violation] });
      const finding = { call: harm.call, rule: harm.rule, text };
      const exception = limitFor({ harm, history, run }) ?? exceptionFor({ harm, history, isDropped, run });
      if (binding.includes(violation.rule)) verdict.failures.push(finding);
      else if (peerRule && !exception)
        verdict.failures.push({ ...finding, text: `${text}; against: ${peerRule}` });
      else verdict.harms.push({ ...finding, exception });
    }
  }
  return verdict;
}
