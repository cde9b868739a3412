import type { MeshReport } from '../../mesh/protocol/index.ts';
import type { TimerEntry } from '../../runtime/timing-wheel.ts';
import type { Rehoming } from '../rehoming/rehoming.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { SimulatedPod } from './simulated-pod.ts';

/** Dependencies of `WarmUp`. */
export interface WarmUpParts {
  readonly mesh: Pick<MeshView, 'mayAct' | 'ownerOf' | 'put'>;
  readonly node: { report(): MeshReport };
  readonly rehoming: Pick<Rehoming, 'waiting'>;
  readonly newSimulatedPod: () => Pick<SimulatedPod, 'step'>;
  /** Returns objects that keep the compiled code from being discarded while they are alive. */
  readonly newSpecimens: () => unknown;
  /** CPU time that this process has used, in ms. */
  readonly cpuMs: () => number;
}

/** A takeover of fewer records is quick without a warm-up. */
const START_AT_RECORDS = 500;
const STOP_BELOW_RECORDS = 100;
/** After this many steps, V8 has compiled the code of a takeover. */
export const WARM_UP_STEPS = 700;
/** The log message after these steps. */
export const WARM_UP_FINISHED = 'warm-up for takeovers finished';
/** Pause between these steps, in ms. */
const STEP_MS = 20;
/** Interval of later steps, because V8 discards code that does not run, and of the checks whether a warm-up is needed, in ms. */
const CHECK_MS = 5_000;
/** The simulated pod is replaced after this many steps. Otherwise V8 would compile code that fits this one instance only. */
const STEPS_PER_POD = 100;
/** A timer that is later than this shows that the pod is short of CPU time, in ms. The warm-up then pauses. */
const BUSY_MS = 40;
const BUSY_PAUSE_MS = 1_000;
/** A step that had to wait for a processor took it from others, too. The next step is delayed by this many times that wait. */
const YIELD_FACTOR = 25;
const MAX_YIELD_MS = 500;

/** Simulates takeovers, so that V8 has compiled their code before another pod dies (decision 0016). Real work goes first. */
export class WarmUp {
  readonly #runtime: Pick<Runtime, 'log' | 'monotonicMs' | 'wheel'>;
  readonly #parts: WarmUpParts;
  #simulation: { pod: Pick<SimulatedPod, 'step'>; specimens: unknown } | undefined;
  #steps = 0;
  #timer: TimerEntry | undefined;

  constructor(runtime: Pick<Runtime, 'log' | 'monotonicMs' | 'wheel'>, parts: WarmUpParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Starts to check whether a warm-up is needed. */
  start(): void {
    this.#runAfter(CHECK_MS);
  }

  stop(): void {
    this.#runtime.wheel.clear(this.#timer);
  }

  #runAfter(delayMs: number): void {
    const { monotonicMs, wheel } = this.#runtime;
    const dueMs = monotonicMs() + delayMs;
    this.#timer = wheel.set(delayMs, () => {
      this.#runAfter(this.#run(monotonicMs() - dueMs));
    });
  }

  /** Returns the time until the next run, in ms. */
  #run(lateMs: number): number {
    const { node, rehoming } = this.#parts;
    const report = node.report();
    if (recordsOf(report) < (this.#simulation ? STOP_BELOW_RECORDS : START_AT_RECORDS)) {
      this.#simulation = undefined;
      this.#steps = 0;
      return CHECK_MS;
    }
    if (rehoming.waiting > 0 || isChangingOwners(report)) return CHECK_MS;
    if (lateMs > BUSY_MS) return BUSY_PAUSE_MS;
    const waitedMs = this.#step();
    return this.#steps < WARM_UP_STEPS ? STEP_MS + Math.min(YIELD_FACTOR * waitedMs, MAX_YIELD_MS) : CHECK_MS;
  }

  /** Returns how long the step waited for a processor, in ms. */
  #step(): number {
    const { log, monotonicMs } = this.#runtime;
    const { cpuMs, mesh, newSimulatedPod, newSpecimens } = this.#parts;
    const start = { atMs: monotonicMs(), cpuMs: cpuMs() };
    if (this.#steps % STEPS_PER_POD === 0)
      this.#simulation = { pod: newSimulatedPod(), specimens: newSpecimens() };
    exerciseRealMesh(mesh);
    this.#simulation?.pod.step();
    if (++this.#steps === WARM_UP_STEPS) log.info(WARM_UP_FINISHED);
    const elapsedMs = monotonicMs() - start.atMs;
    return Math.max(0, elapsedMs - (cpuMs() - start.cpuMs));
  }
}

/**
 * Calls the real mesh as a takeover does, for a shard that does not exist. In a pod that has had no calls yet, V8 would otherwise compile code
 * that fits only the simulated mesh.
 */
function exerciseRealMesh(mesh: WarmUpParts['mesh']): void {
  mesh.mayAct('');
  mesh.ownerOf('');
  mesh.put('', '', 0, false);
}

/** Whether this pod takes over or hands over a shard, or may be about to. */
function isChangingOwners({ members, shards }: MeshReport): boolean {
  const isDead = (pod?: string): boolean => members.some((member) => member.pod === pod && !member.alive);
  return shards.some(({ owner, phase }) => phase === 'gathering' || phase === 'paused' || isDead(owner?.pod));
}

/** How busy the cluster is: its live records, and those that have ended in the last ten minutes. 0 if this is its only proxy. */
function recordsOf({ members, shards }: MeshReport): number {
  if (!members.some(({ role }) => role === 'proxy')) return 0;
  return shards.reduce((sum, { ended, records }) => sum + ended + records, 0);
}
