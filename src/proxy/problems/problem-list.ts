import { groupBy } from '../../common/group-by.ts';
import { printable } from '../../common/printable.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import { worstFirst, type PodProblem } from '../../schema/reports/listed-problem.ts';
import { PROBLEM_KINDS, type ProblemKind, type KindOfProblem } from '../../schema/reports/problem-kinds.ts';
import type { Runtime } from '../base/runtime.ts';

const LOOK_MS = 2_000;
/** Of one kind, a list has at most so many entries. */
const MAX_OF_KIND = 10;
const MAX_WHAT = 500;

/** Something that is wrong now. */
export interface Finding {
  readonly kind: ProblemKind;
  /** Tells problems of one kind apart. */
  readonly subject?: string;
  readonly what: string;
  /** The number of calls that the operator counts as lost. */
  readonly count?: number;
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

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    runtime.metrics.onScrape(() => {
      const byKind = groupBy(this.#last, ({ kind }) => kind);
      for (const [kind, { severity }] of Object.entries(PROBLEM_KINDS))
        runtime.metrics.problems.set({ kind, severity }, byKind.get(kind)?.length ?? 0);
    });
  }

  /** The result of the last look, worst first. */
  get last(): readonly PodProblem[] {
    return this.#last;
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
      ({ kind }) => kind,
    );
    const firstSeen = new Map<string, typeof now>();
    const problems: PodProblem[] = [];
    for (const { count, kind, subject = '', what } of [...found.values()].flatMap((all) =>
      all.slice(0, MAX_OF_KIND),
    )) {
      const key = `${kind} ${subject}`;
      if (firstSeen.has(key)) continue;
      const first = this.#firstSeen.get(key) ?? now;
      firstSeen.set(key, first);
      const { afterMs = 0, ...texts }: KindOfProblem = PROBLEM_KINDS[kind];
      if (now.atMs - first.atMs >= afterMs)
        problems.push({
          kind,
          subject,
          what: printable(what.slice(0, MAX_WHAT)),
          ...texts,
          since: first.since,
          ...(count !== undefined && { count }),
        });
    }
    this.#firstSeen = firstSeen;
    this.#last = worstFirst(problems);
  }
}
