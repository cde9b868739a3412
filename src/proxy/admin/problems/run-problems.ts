// Finds peers at which no single call has a fault, but a long run of calls stays unanswered, or ends at once.

import { groupBy } from '../../../common/group-by.ts';
import { sumOf } from '../../../common/sum.ts';
import { SECOND_MS } from '../../../common/time-units.ts';
import { CALLER, SHORT_CALL_MS } from '../../cdr/diagnosis/call-tally.ts';
import { WINDOW_MS } from '../../cdr/diagnosis/step-count.ts';
import { targetOf } from '../../cdr/diagnosis/step-counts.ts';
import { runNameOf, type Traffic } from '../../cdr/diagnosis/traffic.ts';
import type { RunFacts } from '../../cluster/facts-message.ts';
import { hasStopped } from './dominant-faults.ts';
import { exampleCommand } from './example-command.ts';
import { atLevel, type Finding } from './problem-list.ts';

/** A run is unusual if it would come about by luck with a lower probability than this. */
const MAX_CHANCE = 1e-5;
/** A run must be this old, in ms. When a dialler starts, the busy signals arrive before the first answers. */
const MIN_RUN_MS = 30_000;
/** If at least this share of a run was busy, and as many calls rang, the calls do reach subscribers. */
const MIXED_SHARE = 0.05;

const UNANSWERED = {
  cost: 'These callers reach nobody.',
  cause: 'Its queue hangs, no agent is logged in, all its lines are busy, or it does not put calls through.',
};
const CUT = {
  cost: 'These calls end before anybody can talk.',
  cause: 'Its application fails, it cannot set up the media, or its account or licence is blocked.',
};

/** The runs that this pod has a part in. `own` are its runs, and `others` those of the other pods. */
export function runProblems(
  own: readonly RunFacts[],
  others: readonly RunFacts[],
  traffic: Pick<Traffic, 'exampleOf'>,
): Finding[] {
  const known = groupBy(others, runNameOf);
  const stopped = own
    .map((run) => ({ run, all: [run, ...(known.get(runNameOf(run)) ?? [])] }))
    .filter(({ all, run }) => run.run > 0 && isStopped(all));
  const wholes = new Set(stopped.map(({ run }) => runNameOf(run)));
  return stopped
    .filter(({ run }) => !isOfServer(run) || !wholes.has(runNameOf({ ...run, part: '' })))
    .map(({ all, run }) => findingOf(run, all, traffic.exampleOf(run)?.callId));
}

function isStopped(all: readonly RunFacts[]): boolean {
  const counts = all.map(({ quietMs, run }) => ({ run, isWorking: true, hasPaused: quietMs >= WINDOW_MS }));
  if (!hasStopped(counts) || all.every(({ runMs }) => runMs < MIN_RUN_MS)) return false;
  const { calls, passes, run } = sumsOf(all);
  // The probability that all passes come before the run, if the order of the calls is random.
  const chance = (calls / (calls + run)) ** passes;
  return passes === 0 ? all[0]?.part !== CALLER : chance < MAX_CHANCE;
}

function sumsOf(all: readonly RunFacts[]): Pick<RunFacts, 'busy' | 'calls' | 'passes' | 'run'> {
  return {
    busy: sumOf(all, ({ busy }) => busy),
    calls: sumOf(all, ({ calls }) => calls),
    passes: sumOf(all, ({ passes }) => passes),
    run: sumOf(all, ({ run }) => run),
  };
}

function isOfServer({ part }: RunFacts): boolean {
  return part !== '' && part !== CALLER;
}

function findingOf(own: RunFacts, all: readonly RunFacts[], callId: string | undefined): Finding {
  const { busy, calls, passes, run } = sumsOf(all);
  const { cause, cost } = own.step === 'answer' ? UNANSWERED : CUT;
  const who = isOfServer(own) ? `server ${own.part} of ${own.peer}` : own.peer;
  const [deed, usually] =
    own.step === 'answer'
      ? [
          `has answered none of its last ${run} calls${busy > 0 ? `, of which ${busy} were busy` : ''}`,
          'it answered',
        ]
      : [
          `has hung up ${run} calls in a row within ${SHORT_CALL_MS / SECOND_MS} s of their answer`,
          'longer calls were',
        ];
  const before = passes === 0 ? '' : `; before, ${usually} ${Math.round((100 * passes) / calls)} %`;
  // A dialler may hang up on purpose, or may have begun a list of bad numbers.
  const mayBeDialler = own.part === CALLER || Math.min(busy, run - busy) >= MIXED_SHARE * run;
  const level = mayBeDialler ? 'warning' : 'critical';
  return {
    ...kindOf(own, mayBeDialler),
    what: `${who} ${deed}${before}`,
    advice: { cost, action: `Likely cause: ${cause} ${exampleCommand(callId)}` },
    ...atLevel(passes === 0 ? 'note' : level),
  };
}

function kindOf({ part, peer, step }: RunFacts, mayBeDialler: boolean): Pick<Finding, 'kind' | 'subject'> {
  const subject = [peer, part, step === 'answer' ? 'unanswered' : 'short'].filter(Boolean).join(' ');
  if (mayBeDialler) return { kind: 'CallsFailing', subject };
  if (step !== 'answer') return { kind: 'CallsBroken', subject };
  const target = part === '' ? targetOf(peer) : '';
  return target === '' ? { kind: 'CallsFailing', subject } : { kind: 'TargetFailing', subject: target };
}
