import { sharedWork } from '../../runtime/shared-work.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import { askPods, type PodSource } from '../pods/ask-pods.ts';
import { nameOfSource, type ClusterSource } from '../pods/find-pods.ts';
import { patientPod } from '../pods/patient-pods.ts';
import type { ClusterView } from './answers.ts';
import { clusterView } from './cluster-view.ts';
import { Polled } from './polled.ts';

/** The least time between two rounds of questions to the pods, however many pages are open. */
const LOOK_PAUSE_MS = 250;
/** For this long, a look tells searches which pods there are, and which of them are down. */
const LOOK_VALID_MS = 3000;

/** A pod in one search. Once it has failed, or if it is known to be down, each further question fails at once. */
export interface SearchedPod extends PodSource {
  readonly hasFailed: boolean;
}

/** Follows the state of the pods. Neither a pod nor an API server that hangs holds up the news of the others. */
export class ClusterWatch {
  /** Asks for the pods and their reports, and resolves to what is known after a short wait. Rejects until the pods have been listed. */
  readonly look = sharedWork(() => this.#look(), LOOK_PAUSE_MS);
  readonly #source: ClusterSource;
  readonly #problems: Polled<ClusterProblem[]>;
  readonly #nowMs: () => number;
  readonly #list: Polled<PodSource[]>;
  #pods: { source: PodSource; report: Polled<PodDetails> }[] = [];
  #lookedMs = -Infinity;

  constructor(source: ClusterSource, nowMs: () => number) {
    this.#source = source;
    this.#problems = new Polled(nowMs);
    this.#nowMs = nowMs;
    this.#list = new Polled(nowMs);
  }

  /** The names of the targets that the pods have reported. */
  get targets(): string[] {
    return [...new Set(this.#reports.flatMap(({ targets }) => targets.map(({ target }) => target)))];
  }

  /** The pods that may have calls, for one search, which `signal` ends. */
  async proxies(signal?: AbortSignal): Promise<SearchedPod[]> {
    if (this.#nowMs() - this.#lookedMs > LOOK_VALID_MS) await this.look();
    return this.#pods
      .filter(({ source }) => source.isWitness !== true)
      .map(({ source, report }) => {
        const name = report.value ? podNameOf(report.value.pod) : nameOfSource(source, this.#reports);
        return searchedPod({ ...patientPod(source, signal), name }, report.problem !== '');
      });
  }

  get #reports(): PodDetails[] {
    return this.#pods.flatMap(({ report }) => report.value ?? []);
  }

  async #look(): Promise<ClusterView> {
    await Promise.all([this.#list.refresh(this.#source.pods), this.#problems.refresh(this.#source.problems)]);
    const problem = this.#list.problem && `The pods cannot be listed: ${this.#list.problem}`;
    if (this.#list.value === undefined) throw new Error(problem);
    const reports = new Map(this.#pods.map(({ source, report }) => [source.name, report]));
    const pods = this.#list.value.map((source) => ({
      source,
      report: reports.get(source.name) ?? new Polled<PodDetails>(this.#nowMs),
    }));
    await Promise.all(pods.map(({ source, report }) => report.refresh(() => statusOf(source))));
    this.#pods = pods;
    this.#lookedMs = this.#nowMs();
    return clusterView(
      pods.map(({ source, report }) => ({
        name: nameOfSource(source, this.#reports),
        isWitness: source.isWitness === true,
        last: report.value,
        problem: report.problem,
      })),
      problem,
      this.#problems.value ?? [],
    );
  }
}

function searchedPod(pod: PodSource, isDown: boolean): SearchedPod {
  let failure = isDown ? new Error('no answer') : undefined;
  return {
    ...pod,
    get hasFailed() {
      return failure !== undefined;
    },
    read: async (path) => {
      if (failure) throw failure;
      return pod.read(path).catch((error: unknown) => {
        failure ??= error as Error;
        throw failure;
      });
    },
  };
}

async function statusOf(pod: PodSource): Promise<PodDetails> {
  const { reports, silent } = await askPods<PodDetails | null>([pod], '/debug/status');
  const [report] = reports;
  if (report?.shards !== undefined) return report;
  throw new Error(silent.get(pod) ?? 'the answer is not the status of a pod');
}
