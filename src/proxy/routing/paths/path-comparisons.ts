// Decides whether a path is broken at this pod, or its far end is just down (protocol §12). A doubted path is surveyed
// again and again, by all pods of the site at once, until it is found broken or settled. Pauses keep servers from being
// flooded.

import { BoundedMap } from '../../../common/bounded-map.ts';
import {
  compared,
  DOUBTED,
  isMissedHere,
  STREAK,
  type Comparison,
  type Survey,
} from '../../../policy/reach/comparison.ts';
import { mayBeRefusal, REACHED, showsAdmission, SILENT } from '../../../policy/reach/entry.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { ReachRow, ReachTable } from '../../cluster/reach/reach-table.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import type { Surveys } from './surveys.ts';

const ROUND_MS = 500;
/** The most surveys that are open at a time. Further paths wait for their turn. */
const MAX_OPEN = 64;
/** The pause after a survey in which this pod has failed and no pod was better off, in ms. Its peer is dead, or ignores OPTIONS. */
const ALIKE_MS = 30_000;
/** The pause between the checks of a broken path to a server is a quarter of the fault's age, within these limits, in ms. */
const RECHECK_MS = { least: 7_500, most: 300_000 };
/** Doubts that prove nothing are examined less and less often, within these limits, in ms. */
const DOUBT_PAUSE_MS = { least: 2_500, most: 300_000 };
/** A path that breaks again within this time needs twice as many surveys to count as mended, up to four minutes of them. */
const RELAPSE_MS = 600_000;
const MAX_TO_MEND = 32 * STREAK;
const MAX_REMEMBERED = 10_000;

/** A path that is doubted or broken. */
export interface ComparedPath {
  readonly row: ReachRow;
  readonly sinceMs: number;
  comparison: Comparison;
}

interface Examination extends ComparedPath {
  isOpen: boolean;
  /** When the first survey is due, and when the last one ended. */
  dueMs: number;
  surveyedMs: number;
  /** The responses to real requests that the row had counted when the last survey ended. */
  responses: number;
}

/** How the last examination of a path has ended. */
interface History {
  readonly atMs: number;
  readonly pauseMs: number;
  readonly toMend: number;
  readonly wasAlike: boolean;
}

const NO_HISTORY: History = { atMs: -Infinity, pauseMs: 0, toMend: STREAK, wasAlike: false };

export interface PathComparisonsParts {
  readonly reach: ReachTable;
  readonly runtime: Runtime;
  readonly serviceStates: ServiceStates;
  readonly surveys: Surveys;
}

/**
 * Confirms by surveys that this pod is worse off than another of its site, stores that verdict, and watches for the
 * repair.
 */
export class PathComparisons {
  readonly #parts: PathComparisonsParts;
  readonly #examined = new Map<ReachRow, Examination>();
  readonly #histories: BoundedMap<string, History>;
  readonly #rounds: RepeatedTask;
  #open = 0;
  #surveyed: (() => void) | undefined;

  constructor(parts: PathComparisonsParts) {
    const { reach, runtime } = parts;
    const age = { ms: RELAPSE_MS, nowMs: runtime.monotonicMs };
    this.#parts = parts;
    this.#histories = new BoundedMap({ count: MAX_REMEMBERED, age });
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => {
      for (const examination of this.#examined.values()) this.#advance(examination);
      return this.#examined.size > 0;
    });
    reach.onChange((key) => {
      const row = reach.get(key);
      if (row) this.#review(row);
    });
  }

  get examined(): ComparedPath[] {
    return [...this.#examined.values()];
  }

  /** Sets the function that is called after each survey. */
  onSurvey(listener: () => void): void {
    this.#surveyed = listener;
  }

  /** Whether a recent survey has shown that no pod is better off. */
  isAlike(key: string): boolean {
    const { atMs, wasAlike } = this.#histories.get(key) ?? NO_HISTORY;
    return wasAlike && this.#parts.runtime.monotonicMs() - atMs < ALIKE_MS;
  }

  /** Starts surveys of a path that has failed, whatever the entries of the other pods say: those may be minutes old. */
  doubt(row: ReachRow): void {
    if (!this.isAlike(row.key)) this.#examine(row, 0);
  }

  /**
   * Ends a verdict that is disproven. The path to a server is examined if the table suggests that another pod does better.
   */
  #review(row: ReachRow): void {
    const { reach } = this.#parts;
    if (isDisproven(row)) reach.judge(row, undefined);
    if (!row.verdict && this.#examined.get(row)?.comparison.state === 'broken') this.#examined.delete(row);
    if (!row.dependency.flow || row.verdict) return;
    const mayDiffer = reach.betterPods(row).some((pod) => reach.entryOf(pod, row.key)?.status !== 0);
    const { atMs, pauseMs } = this.#histories.get(row.key) ?? NO_HISTORY;
    if (mayDiffer) this.#examine(row, atMs + pauseMs);
  }

  #examine(row: ReachRow, dueMs: number): void {
    const { reach, runtime } = this.#parts;
    if (reach.sitePods.length === 0) return;
    const examination = this.#examined.get(row) ?? {
      row,
      sinceMs: runtime.monotonicMs(),
      comparison: DOUBTED,
      isOpen: false,
      dueMs,
      surveyedMs: -Infinity,
      responses: row.responses,
    };
    examination.dueMs = Math.min(examination.dueMs, dueMs);
    this.#examined.set(row, examination);
    this.#rounds.wake();
    this.#advance(examination);
  }

  #advance(examination: Examination): void {
    const { reach, runtime, surveys } = this.#parts;
    const { comparison, isOpen, row } = examination;
    if (reach.get(row.key) !== row) {
      this.#examined.delete(row);
      return;
    }
    if (isOpen || this.#open >= MAX_OPEN || runtime.monotonicMs() < this.#dueMs(examination)) return;
    examination.isOpen = true;
    this.#open++;
    const purpose = comparison.state === 'broken' ? 'repair' : 'proof';
    surveys.take({ dependency: row.dependency, purpose }, reach.sitePods, (survey) => {
      this.#open--;
      if (this.#examined.get(row) === examination) this.#conclude(examination, survey);
      this.#surveyed?.();
    });
  }

  /**
   * When the next survey is due. Only a broken path to a SIP server gets pauses, as servers mind being asked: Asterisk
   * logs each refusal twice, and its stock jail in fail2ban bans at ten lines in ten minutes.
   */
  #dueMs({ comparison, dueMs, row, sinceMs, surveyedMs }: Examination): number {
    if (comparison.state !== 'broken') return dueMs;
    const { dependency, last, verdict } = row;
    if (verdict?.state === 'refused' && mayBeRefusal(last.status)) return surveyedMs + RECHECK_MS.most;
    if (!dependency.flow || comparison.streak > 0 || (last.state === 'reached' && !mayBeRefusal(last.status)))
      return surveyedMs;
    const pauseMs = this.#parts.serviceStates.reason === undefined ? (surveyedMs - sinceMs) / 4 : 0;
    return surveyedMs + within(RECHECK_MS, pauseMs);
  }

  #conclude(examination: Examination, taken: Survey): void {
    const { reach, runtime } = this.#parts;
    const { row } = examination;
    // A server that answers calls is reached, even if it limits the OPTIONS that it answers.
    const isInUse = taken.own.state === 'silent' && row.responses > examination.responses;
    const survey = isInUse ? { ...taken, own: REACHED } : taken;
    const history = this.#histories.get(row.key) ?? NO_HISTORY;
    const toMend = row.verdict?.state === 'refused' ? 1 : history.toMend;
    examination.comparison = compared(examination.comparison, survey, toMend);
    examination.responses = row.responses;
    examination.surveyedMs = runtime.monotonicMs();
    const { state } = examination.comparison;
    if (state === 'settled') {
      this.#settle(row, survey, history);
      return;
    }
    if (state === 'broken' && isMissedHere(survey)) {
      const { own } = survey;
      reach.judge(row, {
        ...(own.state === 'reached' ? { ...own, state: 'refused' } : SILENT),
        by: 'surveys',
      });
    }
    examination.isOpen = false;
    this.#advance(examination);
  }

  #settle(row: ReachRow, { opinions, own }: Survey, { pauseMs, toMend }: History): void {
    const { reach, runtime } = this.#parts;
    const wasBroken = row.verdict?.by === 'surveys';
    this.#histories.set(row.key, {
      atMs: runtime.monotonicMs(),
      pauseMs: wasBroken ? 0 : within(DOUBT_PAUSE_MS, 2 * pauseMs),
      toMend: wasBroken ? Math.min(2 * toMend, MAX_TO_MEND) : toMend,
      wasAlike: (own.state === 'silent' || mayBeRefusal(own.status)) && opinions.length > 0,
    });
    this.#examined.delete(row);
    if (wasBroken) reach.judge(row, undefined);
    else this.#review(row);
  }
}

/**
 * Whether the last result disproves a verdict by surveys. `refused` ends with the first response that admits this pod, and
 * `silent` with the response to a real request, which is stored with `status` 0.
 */
function isDisproven({ dependency, last, verdict }: ReachRow): boolean {
  if (verdict?.by !== 'surveys') return false;
  if (verdict.state === 'refused') return showsAdmission(last.status);
  return dependency.flow !== undefined && last.state === 'reached' && last.status === 0;
}

function within({ least, most }: { least: number; most: number }, value: number): number {
  return Math.min(most, Math.max(least, value));
}
