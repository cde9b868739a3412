import type { MeshReport } from '../../mesh/protocol/index.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { Runtime } from '../base/runtime.ts';
import { Sandbox, type Failure } from './sandbox.ts';
import type { RehomingPolicy } from './simulated-pod.ts';

/** All that the warm-up knows of the real pod. It only reads. */
export interface RealPod {
  readonly config: Pick<ProxyConfig, 'failover'>;
  readonly node: { report(): MeshReport };
  /** How many of this pod's copies are bindings of phones. It visits all copies. */
  countBindingCopies(): number;
  readonly rehoming: { readonly waiting: number; readonly policy: RehomingPolicy };
}

export interface WarmUpOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly real: RealPod;
  readonly newSimulatedPod: (runtime: Runtime) => Steppable;
  /** Returns objects that keep the compiled code from being discarded while they are alive. */
  readonly newSpecimens: (runtime: Runtime) => unknown;
}

interface Steppable {
  step(): void;
}

/** The warm-up starts at this many records. A takeover of fewer is quick without it. */
const START_AT_RECORDS = 500;
const STOP_BELOW_RECORDS = 100;
/** After this many steps, V8 has compiled the code of a takeover. */
export const WARM_UP_STEPS = 200;
/** The log message after `WARM_UP_STEPS` steps. */
export const WARM_UP_FINISHED = 'warm-up for takeovers finished';
/** The shortest pause between two of the first `WARM_UP_STEPS` steps, in ms. */
const STEP_MS = 20;
/** Interval of the checks whether a warm-up is needed, in ms. */
const WATCH_MS = 5_000;
/** Interval of later steps, because V8 discards code that does not run, in ms. */
const LATER_STEP_MS = 5_000;
/** The simulated pod is replaced after this many steps. Otherwise V8 would compile code that fits this one instance only. */
const STEPS_PER_POD = 100;
/** A timer that is later than this shows that the pod is short of CPU time, in ms. The warm-up then pauses. */
const BUSY_MS = 40;
const BUSY_PAUSE_MS = 1_000;
/**
 * Simulated work is followed by a pause of this many times its duration. That keeps the warm-up below 10 % of a core, including the
 * threads in which V8 compiles and collects garbage for it.
 */
const PAUSE_FACTOR = 29;

/** Simulates takeovers, so that V8 has compiled their code before another pod dies (docs/internals/v8.md). Real work goes first. */
export class WarmUp {
  readonly #options: WarmUpOptions;
  /** Created for the first step, so that an idle pod does not pay for it. */
  #sandbox: Sandbox | undefined;
  #simulation: { pod: Steppable; specimens: unknown } | undefined;
  #steps = 0;
  #isStopped = false;

  constructor(options: WarmUpOptions) {
    this.#options = options;
  }

  /** Starts to check whether a warm-up is needed. */
  start(): void {
    this.#runAfter(WATCH_MS);
  }

  /** Ends the warm-up for good. */
  stop(): void {
    this.#isStopped = true;
    this.#sandbox?.close();
    this.#sandbox = undefined;
    this.#simulation = undefined;
  }

  #runAfter(delayMs: number): void {
    const { clock } = this.#options;
    const dueMs = clock.nowMs() + delayMs;
    clock.after(delayMs, () => {
      if (!this.#isStopped) this.#runAfter(this.#run(clock.nowMs() - dueMs));
    });
  }

  /** Runs a step if one is needed and the pod has time. Returns the time until the next run, in ms. */
  #run(lateMs: number): number {
    const { config, node, rehoming } = this.#options.real;
    const report = node.report();
    if (this.#hasFewRecords(copiesOf(report)) || config.failover.warmUp === false) {
      this.#simulation = undefined;
      this.#steps = 0;
      return WATCH_MS;
    }
    if (rehoming.waiting > 0 || isChangingOwners(report)) return LATER_STEP_MS;
    if (lateMs > BUSY_MS) return BUSY_PAUSE_MS;
    const usedMs = this.#step();
    // The first step is by far the longest, but gets no long pause: the pod has rested before it, and the next few
    // steps gain the most.
    if (this.#steps === 1) return STEP_MS;
    return Math.max(PAUSE_FACTOR * usedMs, this.#steps < WARM_UP_STEPS ? STEP_MS : LATER_STEP_MS);
  }

  /** Bindings start no warm-up, because it simulates only calls. */
  #hasFewRecords(copies: number): boolean {
    if (this.#simulation) return copies < STOP_BELOW_RECORDS;
    return copies < START_AT_RECORDS || copies - this.#options.real.countBindingCopies() < START_AT_RECORDS;
  }

  /** Runs one step in the sandbox. Returns the time that it and the timers of the previous step have taken, in ms. */
  #step(): number {
    const { clock, log, newSimulatedPod, newSpecimens } = this.#options;
    const sandbox = (this.#sandbox ??= new Sandbox(clock, this.#fail));
    sandbox.run(() => {
      if (this.#steps % STEPS_PER_POD === 0)
        this.#simulation = {
          pod: newSimulatedPod(sandbox.runtime),
          specimens: newSpecimens(sandbox.runtime),
        };
      this.#simulation?.pod.step();
      if (++this.#steps === WARM_UP_STEPS) log.info(WARM_UP_FINISHED);
    });
    return sandbox.takeUsedMs();
  }

  readonly #fail = ({ error, stack }: Failure): void => {
    this.stop();
    this.#options.log.warn('warm-up for takeovers failed and was stopped', {
      code: 'WARM_UP_FAILED',
      error,
      stack,
    });
  };
}

/** Whether this pod takes over or hands over a shard, or may be about to. */
function isChangingOwners({ members, shards }: MeshReport): boolean {
  const isDead = (pod?: string): boolean => members.some((member) => member.pod === pod && !member.alive);
  return shards.some(({ owner, phase }) => phase === 'gathering' || phase === 'paused' || isDead(owner?.pod));
}

/** How much this pod may have to take over: its copies of live records, and of those that have ended in the last ten minutes. */
function copiesOf({ shards }: MeshReport): number {
  return shards
    .filter(({ role }) => role !== 'owner')
    .reduce((sum, { ended, records }) => sum + ended + records, 0);
}
