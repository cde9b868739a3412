import { printable } from '../../common/printable.ts';
import type { LegReport } from '../../schema/reports/pod-report.ts';

const STEP_COLUMNS = 30;
const SIDE_COLUMNS = 32;

/** What one step has shown about one side of the call. */
export interface Check {
  readonly result: 'passed' | 'failed' | 'untested';
  /** What came back, in a few words. */
  readonly seen: string;
  /**
   * For a failure: `fault` is what the endpoint has done, as the rest of a sentence that begins with its name, and
   * `remedy` is what helps.
   */
  readonly fault?: string;
  readonly remedy?: string;
  /**
   * For an untested check that the verdict needs: what is still open, worded like `fault`, and the step that would
   * settle it.
   */
  readonly toComplete?: string;
}

/** One thing that was tried with both sides. */
export interface Step {
  readonly step: 'reach' | 'contact' | 'register' | 'rehome' | 'audio' | 'request' | 'bye';
  /** The pod that had the call. */
  readonly pod: string;
  readonly caller: Check;
  readonly callee: Check;
}

export interface Side extends Pick<LegReport, 'address' | 'party' | 'side' | 'transport'> {
  readonly peer: string;
}

/** The pods through which new calls to the target of one side have connected since they started, and the other pods. */
export interface NewCalls {
  readonly peer: string;
  readonly connected: readonly string[];
  readonly untested: readonly string[];
}

/** `incomplete`: nothing has failed, but the drill has not seen all that a failover needs. */
export type Verdict = 'failed' | 'incomplete' | 'passed';

/** The result of a drill, as `-o json` prints it. */
export interface DrillReport {
  verdict: Verdict;
  /** Whether nothing has failed. */
  passed: boolean;
  readonly callId: string;
  readonly sides: readonly Side[];
  readonly steps: Step[];
  readonly newCalls: readonly NewCalls[];
  /** Whole sentences: why the drill has failed, which steps would complete it, and what it has left out. */
  readonly failures: string[];
  readonly incomplete: string[];
  readonly untested: string[];
  /** The pod that has the call afterwards; '' if the call has ended. */
  leftAt: string;
}

export function headingText({ callId, sides }: DrillReport): string {
  const call = printable(`Call ${callId} from ${sides.map(({ party }) => party).join(' to ')}`);
  return `${call}\n${rowText(
    '',
    sides.map(({ peer, side }) => `${side}: ${peer}`),
  )}`;
}

export function stepText({ callee, caller, pod, step }: Step): string {
  const titles: Record<Step['step'], string> = {
    reach: 'answers OPTIONS of',
    contact: 'lasting Contact',
    register: `REGISTER of ${pod}`,
    rehome: `re-home by ${pod}`,
    audio: 'audio at the relay',
    request: 'its request went to',
    bye: 'its BYE went to',
  };
  return rowText(
    titles[step],
    [caller, callee].map(({ result, seen }) => (result === 'failed' ? `${seen} (!)` : seen)),
  );
}

export function verdictText(report: DrillReport): string {
  const { failures, incomplete, leftAt, newCalls, untested, verdict } = report;
  const verdicts: Record<Verdict, string[]> = {
    passed: [
      'PASSED: both sides have followed the call to each pod, and have sent a request to the right place.',
    ],
    incomplete: incomplete.map((text) => `INCOMPLETE: ${text}`),
    failed: failures.map((text) => `FAILED: ${text}`),
  };
  const lines = [
    '',
    leftAt === '' ? 'The call has ended.' : `The call is still up, at ${leftAt}.`,
    ...newCalls.flatMap(({ connected, peer }) =>
      connected.length > 0 ? `New calls to ${peer} have connected through ${connected.join(', ')}.` : [],
    ),
    ...untested.map((text) => `Not tested: ${text}`),
    ...verdicts[verdict],
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

/** Rows are printed as they come, so their columns have fixed widths. */
function rowText(title: string, cells: readonly string[]): string {
  const row = [title.padEnd(STEP_COLUMNS), ...cells.map((cell) => cell.padEnd(SIDE_COLUMNS))];
  return `${printable(row.join('  ').trimEnd())}\n`;
}
