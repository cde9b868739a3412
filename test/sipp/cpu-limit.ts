import { readFileSync } from 'node:fs';
import type { StaticPod } from '../../workbench/static/static-pod.ts';
import { pause } from '../../workbench/until.ts';

/** The period of a CPU limit in Kubernetes. */
const PERIOD_MS = 100;
/** /proc counts CPU time in these steps. */
const TICK_MS = 10;
/** What a pod has used beyond its quota is taken from later periods, up to this much. */
const LARGEST_DEBT_MS = 20;

/**
 * Gives a pod a share of a core without root: as under a CPU limit, the process is stopped when it has used the quota of a period. Counting
 * its CPU time, and not the time for which it may run, makes the share the same on an idle and on a busy machine.
 */
export class CpuLimit {
  readonly #pod: StaticPod;
  readonly #timer: NodeJS.Timeout;
  readonly #quotaMs: number;
  #usedMs: number;
  #leftMs: number;
  #period = currentPeriod();
  #isStalled = false;
  #isStopped = false;

  constructor(pod: StaticPod, cores = 0.1) {
    this.#pod = pod;
    this.#quotaMs = cores * PERIOD_MS;
    this.#leftMs = this.#quotaMs;
    this.#usedMs = cpuMsOf(pod);
    this.#timer = setInterval(this.#account.bind(this), TICK_MS);
  }

  /** Stops the pod for a while; resolves to the time for which it really was stopped. */
  async stall(forMs: number): Promise<number> {
    const startMs = performance.now();
    this.#isStalled = true;
    this.#account();
    await pause(forMs);
    this.#isStalled = false;
    this.#account();
    return performance.now() - startMs;
  }

  lift(): void {
    clearInterval(this.#timer);
    this.#pod.signal('SIGCONT');
  }

  #account(): void {
    if (!this.#pod.running) return;
    const usedMs = this.#isStopped ? this.#usedMs : cpuMsOf(this.#pod);
    const period = currentPeriod();
    const leftMs = this.#leftMs - (usedMs - this.#usedMs) + (period - this.#period) * this.#quotaMs;
    this.#leftMs = Math.max(-LARGEST_DEBT_MS, Math.min(leftMs, this.#quotaMs));
    this.#usedMs = usedMs;
    this.#period = period;
    const isStopped = this.#isStalled || this.#leftMs <= 0;
    if (isStopped !== this.#isStopped) this.#pod.signal(isStopped ? 'SIGSTOP' : 'SIGCONT');
    this.#isStopped = isStopped;
  }
}

function currentPeriod(): number {
  return Math.floor(performance.now() / PERIOD_MS);
}

/** utime and stime of proc(5). */
function cpuMsOf({ pid }: StaticPod): number {
  const stat = readFileSync(`/proc/${String(pid)}/stat`, 'utf8');
  const [user, system] = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .slice(11);
  return (Number(user) + Number(system)) * TICK_MS;
}
