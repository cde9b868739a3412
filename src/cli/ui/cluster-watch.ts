import { setTimeout as sleep } from 'node:timers/promises';
import { failureText } from '../../runtime/failure-text.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { askPods, type PodSource } from '../ask-pods.ts';
import { nameOfSource } from '../find-pods.ts';
import type { ClusterView } from './answers.ts';
import { clusterView } from './cluster-view.ts';

/** After this time without an answer, the last one is out of date. */
const SILENT_AFTER_MS = 2000;

/** How long a look waits for answers. Later ones are part of the next look. */
const PATIENCE_MS = 400;

/** Follows the state of the pods. Neither a pod nor an API server that hangs holds up the news of the others. */
export class ClusterWatch {
  readonly #findPods: () => Promise<PodSource[]>;
  readonly #nowMs: () => number;
  readonly #list: Polled<PodSource[]>;
  #reports = new Map<string, Polled<PodDetails>>();

  constructor(findPods: () => Promise<PodSource[]>, nowMs: () => number) {
    this.#findPods = findPods;
    this.#nowMs = nowMs;
    this.#list = new Polled(nowMs);
  }

  /** Asks for the pods and their reports, and resolves to what is known after a short wait. */
  async look(): Promise<ClusterView> {
    await briefly(this.#list.refresh(this.#findPods));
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

/** The latest answer to a question that is asked again and again, but never twice at a time. */
class Polled<T> {
  /** The last answer, even if later questions have failed. */
  value: T | undefined;
  readonly #nowMs: () => number;
  #failure = '';
  #open: { sinceMs: number; settled: Promise<void> } | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Why `value` is out of date; empty if it is not. */
  get problem(): string {
    const waitedMs = this.#open === undefined ? 0 : this.#nowMs() - this.#open.sinceMs;
    if (this.#failure !== '' || waitedMs < SILENT_AFTER_MS) return this.#failure;
    return `no answer for ${Math.floor(waitedMs / 1000)} s`;
  }

  /** Asks, unless a question is still open. Resolves when that has an answer or has failed. */
  refresh(ask: () => Promise<T>): Promise<void> {
    this.#open ??= {
      sinceMs: this.#nowMs(),
      settled: this.#store(ask()).finally(() => (this.#open = undefined)),
    };
    return this.#open.settled;
  }

  async #store(answer: Promise<T>): Promise<void> {
    try {
      this.value = await answer;
      this.#failure = '';
    } catch (error) {
      this.#failure = failureText(error);
    }
  }
}
