import type { DrillReport, Side, Step, Verdict } from './drill-report.ts';

/** The circumstances that explain why something was not tested. */
export interface Circumstances {
  readonly hasTerminal: boolean;
  readonly hasRelay: boolean;
}

/** What the steps have not shown, as sentences that follow "Not tested:". */
export function untestedIn(report: DrillReport, { hasRelay, hasTerminal }: Circumstances): string[] {
  const why = hasTerminal ? '' : ', which needs a terminal';
  const texts: [Step['step'], (sides: string) => string][] = [
    ['audio', (sides) => `the audio of ${sides}${hasRelay ? '' : ', since no relay carries it'}.`],
    ['request', (sides) => `where a hold of ${sides} goes${why}.`],
    ['bye', (sides) => `where a BYE of ${sides} goes${why}.`],
  ];
  const ofSteps = texts.flatMap(([name, textOf]) => {
    const open = sidesWithout(report, [name]);
    return open[0] ? textOf(open.length > 1 ? 'either side' : `the ${open[0].side}`) : [];
  });
  const ofNewCalls = report.newCalls.flatMap(({ peer, untested }) =>
    untested.length > 0 ? `a new call to ${peer} through ${untested.join(', ')}.` : [],
  );
  return [...ofSteps, ...ofNewCalls];
}

/** A sentence that tells the tester how to make each side send a request; undefined if both sides have sent one. */
export function missingRequests(report: DrillReport, { hasTerminal }: Circumstances): string | undefined {
  const open = sidesWithout(report, ['request', 'bye']);
  const [only] = open;
  if (!only) return undefined;
  const repeat = hasTerminal ? 'Repeat the drill' : 'Repeat the drill on a terminal';
  return open.length > 1
    ? `neither side has sent a request since the call moved. ${repeat}, press hold at one end, and hang up at the other end.`
    : `the ${only.side} (${only.peer}) has sent no request since the call moved. ${repeat}, press hold at the other end, and hang up at the ${only.side}.`;
}

export function verdictOf({ failures, incomplete }: DrillReport): Verdict {
  if (failures.length > 0) return 'failed';
  return incomplete.length > 0 ? 'incomplete' : 'passed';
}

/** The sides about which none of these steps has told anything. */
function sidesWithout({ sides, steps }: DrillReport, names: readonly Step['step'][]): Side[] {
  return sides.filter(({ side }) =>
    steps.every((each) => !names.includes(each.step) || each[side].result === 'untested'),
  );
}
