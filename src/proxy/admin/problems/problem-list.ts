import { defined } from '../../../common/defined.ts';
import { groupBy } from '../../../common/group-by.ts';
import { printable } from '../../../common/printable.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { worstFirst, type PodNote, type PodProblem } from '../../../schema/reports/listed-problem.ts';
import {
  PROBLEM_KINDS,
  type Level,
  type ProblemKind,
  type KindOfProblem,
  type Severity,
} from '../../../schema/reports/problem-kinds.ts';
import type { Runtime } from '../../base/runtime.ts';

const LOOK_MS = 2_000;
/** The most entries of one kind that the list shows. */
const MAX_OF_KIND = 10;
const MAX_WHAT = 500;

/** Something that is wrong now. */
export interface Finding {
  readonly kind: ProblemKind;
  /** Tells problems of one kind apart. */
  readonly subject?: string;
  readonly what: string;
  /** The number of calls that the finding is about. */
  readonly count?: number;
  /** Of a pod that is down, the calls that have dropped, and those that have not moved yet. */
  readonly dropped?: number;
  readonly unmoved?: number;
  /** What the problem costs and what to do, where that is known better than for the whole kind. */
  readonly advice?: Partial<Pick<KindOfProblem, 'action' | 'cost'>>;
  /** How long the finding must last before it is listed, in ms, instead of the delay of its kind. */
  readonly afterMs?: number;
  /** Replaces the severity of its kind, where the harm is known to be greater or smaller. */
  readonly severity?: Severity;
  /** Nothing needs doing, for example because strangers cause it. It fails no check or condition. */
  readonly isNote?: boolean;
}

/** The fields that give a finding this level. */
export function atLevel(level: Level): Pick<Finding, 'isNote' | 'severity'> {
  return level === 'note' ? { isNote: true } : { severity: level };
}

/** Returns what is wrong now with a part of the pod. */
export type ProblemSource = () => readonly Finding[];

/** The one list of what is wrong with a pod. Status, page, conditions and a metric show it. */
export class ProblemList {
  readonly #runtime: Runtime;
  readonly #sources: ProblemSource[] = [];
  /** When each finding was first seen: by the monotonic clock, and as people read it. */
  #firstSeen = new Map<string, { atMs: number; since: string }>();
  #last: readonly PodProblem[] = [];
  #notes: readonly PodNote[] = [];
  /** The series of the metric: each kind with its usual severity, and with every other level that it has had. */
  readonly #series = new Map<string, { kind: string; severity: Level }>(
    Object.entries(PROBLEM_KINDS).map(([kind, { severity }]) => [
      seriesOf({ kind, severity }),
      { kind, severity },
    ]),
  );

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    runtime.metrics.onScrape(() => {
      const entries = [...this.#last, ...this.#notes];
      for (const { kind, severity } of entries)
        this.#series.set(seriesOf({ kind, severity }), { kind, severity });
      const bySeries = groupBy(entries, seriesOf);
      for (const [name, labels] of this.#series)
        runtime.metrics.problems.set(labels, bySeries.get(name)?.length ?? 0);
    });
  }

  /** The result of the last look, worst first. */
  get last(): readonly PodProblem[] {
    return this.#last;
  }

  get notes(): readonly PodNote[] {
    return this.#notes;
  }

  watch(...sources: ProblemSource[]): void {
    this.#sources.push(...sources);
  }

  start(): void {
    new RepeatedTask(this.#runtime.wheel, LOOK_MS, () => {
      this.look();
      return true;
    }).wake();
  }

  /** Asks all sources. */
  look(): void {
    const { clock, monotonicMs, wallMs } = this.#runtime;
    const now = { atMs: monotonicMs(), since: new Date(wallMs() + clock.offsetMs()).toISOString() };
    const found = groupBy(
      this.#sources.flatMap((source) => source()),
      ({ isNote = false, kind }) => `${kind} ${String(isNote)}`,
    );
    const firstSeen = new Map<string, typeof now>();
    const problems: PodProblem[] = [];
    const notes: PodNote[] = [];
    for (const finding of [...found.values()].flatMap((all) => all.slice(0, MAX_OF_KIND))) {
      const { isNote = false, kind, subject = '' } = finding;
      const key = `${kind} ${String(isNote)} ${subject}`;
      if (firstSeen.has(key)) continue;
      const first = this.#firstSeen.get(key) ?? now;
      firstSeen.set(key, first);
      const { afterMs = 0 }: KindOfProblem = PROBLEM_KINDS[kind];
      if (now.atMs - first.atMs < (finding.afterMs ?? afterMs)) continue;
      const entry = entryOf(finding, first.since);
      if (isNote) notes.push({ ...entry, severity: 'note' });
      else problems.push(entry);
    }
    this.#firstSeen = firstSeen;
    this.#last = worstFirst(problems);
    this.#notes = worstFirst(notes);
  }
}

function seriesOf({ kind, severity }: { kind: string; severity: Level }): string {
  return `${kind} ${severity}`;
}

function entryOf(finding: Finding, since: string): PodProblem {
  const { advice, count, dropped, kind, severity, subject = '', unmoved, what } = finding;
  const { action, cost } = { ...PROBLEM_KINDS[kind], ...advice };
  return defined({
    kind,
    subject,
    what: printable(what.slice(0, MAX_WHAT)),
    severity: severity ?? PROBLEM_KINDS[kind].severity,
    cost,
    action: printable(action),
    since,
    count,
    dropped,
    unmoved,
  });
}
