import { pause } from '../../workbench/until.ts';
import { cpuMsOf } from './process-cost.ts';

/** Measures the CPU time that work takes in some processes, less what they use at rest. */
export class CpuMeter {
  readonly #pids: readonly number[];
  /** CPU time of each process at rest, per ms. */
  #atRest: readonly number[] = [];

  constructor(pids: readonly number[]) {
    this.#pids = pids;
  }

  /**
   * Measures the processes while they have nothing to do; of several measurements, the lowest counts. Without this, their CPU time at rest
   * counts as part of the work.
   */
  async rest(ms: number): Promise<void> {
    const before = this.#atRest;
    this.#atRest = [];
    const { perProcessMs } = await this.measure(() => pause(ms));
    this.#atRest = perProcessMs.map((used, index) => Math.min(used / ms, before[index] ?? Infinity));
  }

  /** Resolves to the result of the work, and to the CPU time that each process used for it in ms. */
  async measure<Result>(
    work: () => Promise<Result>,
  ): Promise<{ result: Result; perProcessMs: readonly number[] }> {
    const before = this.#pids.map(cpuMsOf);
    const startedAtMs = performance.now();
    const result = await work();
    const tookMs = performance.now() - startedAtMs;
    const perProcessMs = this.#pids.map(
      (pid, index) => cpuMsOf(pid) - (before[index] ?? 0) - (this.#atRest[index] ?? 0) * tookMs,
    );
    return { result, perProcessMs };
  }
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
