import { describeViolations, historiesIn, violationsIn, type Violation } from '../judge.ts';
import { EXCUSES } from './excuses.ts';
import { CUTS, DEATHS, explain, Facts, STALLS, type Window } from './explanation.ts';
import { KNOWN_FAULTS } from './known-faults.ts';
import type { Recording } from './play.ts';
import type { Fault } from './stage.ts';

/** The faults during which a pod may refuse a call with 503, by the rule in its CDR. */
const REFUSALS: Readonly<Record<string, readonly Fault['kind'][]>> = {
  unavailable: [...DEATHS, ...CUTS, ...STALLS, 'drain', 'exit'],
  target_choice: CUTS,
  overload: STALLS,
  no_media_relay: [...STALLS, 'relayDeath'],
};
/** How long after such a fault that an INVITE may be refused for it. */
const AFTERMATH_MS = 5_000;

/** A violation, and the stated limit or known fault that covers it. */
export type Explained = Violation & Window & { readonly name: string };

/** What the judge has found in a run. */
export interface Verdict {
  readonly excused: Explained[];
  readonly known: Explained[];
  /** All else, which fails the run. `call` is '' for what concerns no single call. */
  readonly failures: { call: string; text: string }[];
  readonly calls: number;
  /** The calls that have got a 503, except for the configured limit. */
  readonly refused: number;
}

export function verdictOn(run: Recording): Verdict {
  const histories = historiesIn(run);
  const verdict: Verdict = {
    excused: [],
    known: [],
    failures: [...groundlessRefusals(run), ...run.leftovers.filter(({ call }) => call === '')],
    calls: histories.filter(({ invite }) => invite).length,
    refused: histories.filter(
      ({ cdrs, outcome }) => outcome?.message.status === 503 && cdrs.at(-1)?.rule !== 'route_call_limit',
    ).length,
  };
  for (const history of histories)
    for (const violation of violationsIn(history)) {
      const facts = new Facts(violation, history, run);
      const [limit, fault] = [explain(facts, EXCUSES), explain(facts, KNOWN_FAULTS)];
      if (limit) verdict.excused.push({ ...violation, ...limit });
      else if (fault) verdict.known.push({ ...violation, ...fault });
      else
        verdict.failures.push({
          call: violation.call,
          text: describeViolations({ violations: [violation] }).join(),
        });
    }
  return verdict;
}

function groundlessRefusals({ cdrs, faults, scenario, wire }: Recording): Verdict['failures'] {
  const hasGround = (rule: string, fromMs: number, toMs: number): boolean =>
    (rule === 'route_call_limit' && scenario.traits.has('callLimit')) ||
    faults.some(
      ({ atMs, kind, untilMs }) =>
        REFUSALS[rule]?.includes(kind) && atMs <= toMs && fromMs <= untilMs + AFTERMATH_MS,
    );
  const startOf = (call: string): number => wire.find(({ message }) => message.call === call)?.atMs ?? 0;
  return cdrs
    .filter(
      ({ callId, cause, end, rule, status }) =>
        cause === 'refused' && status === 503 && !hasGround(rule, startOf(callId), Date.parse(end)),
    )
    .map(({ callId, rule }) => ({
      call: callId,
      text: `${callId} got a 503 that no fault explains (${rule})`,
    }));
}
