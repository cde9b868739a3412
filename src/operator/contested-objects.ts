import { backOffMs } from '../common/back-off.ts';
import { digest } from '../reconcile/digest.ts';
import { earliest, type Step, type StepOf } from '../reconcile/step.ts';
import type { FailedStep } from './steps/perform.ts';

const FIRST_PAUSE_MS = 1_000;
const LONGEST_PAUSE_MS = 60_000;
/** After this time without a repetition, an object is no longer contested. */
const FORGOTTEN_AFTER_MS = 5 * LONGEST_PAUSE_MS;
/**
 * An object is contested from this many repetitions of the same write. A manual edit is undone once or twice; more
 * often means that a program changes the object.
 */
const CONTESTED_FROM = 4;

/** The last write of an object. */
interface Write {
  digest: string;
  atMs: number;
  /** How often the same content was written before. */
  repetitions: number;
}

/**
 * Objects that another client changes back each time: an operator, a deployment tool or an admission webhook. They are written again with
 * exponential back-off, so that the two do not keep the API server busy.
 */
export class ContestedObjects {
  readonly #writes = new Map<string, Write>();

  /** The contested objects by kind and name, such as `Service edge`. */
  names(nowMs: number): string[] {
    return [...this.#writes]
      .filter(([, write]) => write.repetitions >= CONTESTED_FROM && !isForgotten(write, nowMs))
      .map(([name]) => name);
  }

  /**
   * Removes the steps that write an object during its back-off. While the ConfigMap is contested, probably by another
   * operator, the statuses and Events are left to that operator too.
   */
  filter(steps: readonly Step[], nowMs: number): Step[] {
    const held = steps.filter(isApply).filter((step) => {
      const before = this.#sameWrite(step, nowMs);
      return before !== undefined && pauseEndMs(before) > nowMs;
    });
    const isConfigContested = held.some(({ object }) => object.kind === 'ConfigMap');
    return steps.filter(
      (step) => !held.some((each) => each === step) && !(isConfigContested && isReport(step)),
    );
  }

  /** Records performed steps. */
  update(steps: readonly Step[], failed: readonly FailedStep[], nowMs: number): void {
    for (const step of steps.filter(isApply)) {
      if (failed.some((each) => each.step === step)) continue;
      const before = this.#sameWrite(step, nowMs);
      const repetitions = before === undefined ? 0 : before.repetitions + 1;
      this.#writes.set(nameOf(step), { digest: digest(step.object), atMs: nowMs, repetitions });
    }
  }

  /** When a pause ends or an object is no longer contested, in milliseconds since 1970; Infinity if there is nothing to wait for. */
  dueAtMs(nowMs: number): number {
    const repeated = [...this.#writes.values()].filter(({ repetitions }) => repetitions > 0);
    const dues = repeated.flatMap((write) => [pauseEndMs(write), write.atMs + FORGOTTEN_AFTER_MS + 1]);
    return earliest(nowMs, dues);
  }

  /** The last write, if it had the same content. */
  #sameWrite(step: StepOf<'applyObject'>, nowMs: number): Write | undefined {
    const write = this.#writes.get(nameOf(step));
    if (write === undefined || isForgotten(write, nowMs)) return undefined;
    return write.digest === digest(step.object) ? write : undefined;
  }
}

/** When the back-off after a write ends. The first repetition needs no pause. */
function pauseEndMs({ atMs, repetitions }: Write): number {
  return repetitions === 0 ? atMs : atMs + backOffMs(FIRST_PAUSE_MS, repetitions - 1, LONGEST_PAUSE_MS);
}

function isForgotten({ atMs }: Write, nowMs: number): boolean {
  return nowMs - atMs > FORGOTTEN_AFTER_MS;
}

function isApply(step: Step): step is StepOf<'applyObject'> {
  return step.type === 'applyObject';
}

function isReport({ type }: Step): boolean {
  return type === 'clusterStatus' || type === 'shardStatus' || type === 'event';
}

function nameOf({ object: { kind, metadata } }: StepOf<'applyObject'>): string {
  return `${kind} ${metadata.name}`;
}
