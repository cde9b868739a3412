import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { askPods, type PodSource } from '../pods/ask-pods.ts';
import { nameOfSource, type ClusterSource } from '../pods/find-pods.ts';
import type { ClusterView } from './answers.ts';
import { clusterView } from './cluster-view.ts';
import { Polled } from './polled.ts';

/** How long a look waits for answers, in ms. Answers that come later are part of the next look. */
const PATIENCE_MS = 400;

/** Follows the state of the pods. Neither a pod nor an API server that hangs holds up the news of the others. */
export class ClusterWatch {
  readonly #source: ClusterSource;
  readonly #problems: Polled<ClusterProblem[]>;
  readonly #nowMs: () => number;
  readonly #list: Polled<PodSource[]>;
  #reports = new Map<string, Polled<PodDetails>>();

  constructor(source: ClusterSource, nowMs: () => number) {
    this.#source = source;
    this.#problems = new Polled(nowMs);
    this.#nowMs = nowMs;
    this.#list = new Polled(nowMs);
  }

  /** Asks for the pods and their reports, and resolves to what is known after a short wait. */
  async look(): Promise<ClusterView> {
    await briefly(
      Promise.all([this.#list.refresh(this.#source.pods), this.#problems.refresh(this.#source.problems)]),
    );
    const pods = (this.#list.value ?? []).map((source) => ({
      source,
      report: this.#reports.get(source.name) ?? new Polled<PodDetails>(this.#nowMs),
    }));
    this.#reports = new Map(pods.map(({ source, report }) => [source.name, report]));
    await briefly(Promise.all(pods.map(({ source, report }) => report.refresh(() => statusOf(source)))));
    const known = pods.flatMap(({ report }) => report.value ?? []);
    return clusterView(
      pods.map(({ source, report }) => ({
        name: nameOfSource(source, known),
        last: report.value,
        problem: report.problem,
      })),
      this.#list.problem,
      this.#problems.value ?? [],
    );
  }
}

async function briefly(work: Promise<unknown>): Promise<void> {
  await Promise.race([work, sleep(PATIENCE_MS, undefined, { ref: false })]);
}

async function statusOf(pod: PodSource): Promise<PodDetails> {
  const { reports, silent } = await askPods<PodDetails | null>([pod], '/debug/status');
  const [report] = reports;
  if (report?.shards !== undefined) return report;
  throw new Error(silent.get(pod) ?? 'the answer is not the status of a pod');
}
