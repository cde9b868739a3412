import { backOffMs } from '../common/back-off.ts';
import { KubeError, type KubeErrorReason } from '../kube/api.ts';
import { isOverQuota } from '../reconcile/pods/quota.ts';
import type { Step } from '../reconcile/step.ts';
import type { FailedStep } from './steps/perform.ts';

const FIRST_PAUSE_MS = 1_000;
/** The longest back-off, and so the longest time until a raised quota or a changed policy takes effect. */
const LONGEST_PAUSE_MS = 60_000;

/**
 * The longest back-off after a quota rejected a pod. It is short: the quota has room again as soon as any pod of the
 * namespace is gone, which the operator may not see.
 */
const QUOTA_PAUSE_MS = 2_000;

/**
 * A rejection that is repeated after this time is lasting. Until then, a quota may still count a deleted pod, and a new namespace may
 * lack its ServiceAccount.
 */
const LASTING_MS = 10_000;

/** A pod that the API server rejected. */
interface RejectedPod {
  name: string;
  /** Message of the API server. */
  why: string;
  isLasting?: true;
}

/**
 * Pods that the API server rejects, because of a quota, Pod Security or a mistake in `podTemplate`. They are created again with exponential
 * back-off, or at once when the spec changes. Other steps are not delayed.
 */
export class RejectedPods {
  #heldUntilMs = 0;
  #backOffUntilMs = 0;
  #pauses = 0;
  #generation = 0;
  /** Since when nothing has been under way that could end the rejections. */
  #sinceMs = Infinity;
  #rejected: RejectedPod[] = [];

  /** The pods that were rejected at the last attempt. */
  get rejected(): RejectedPod[] {
    return this.#rejected;
  }

  /** Takes the generation of the spec before a plan, and whether a pod is about to free its part of a quota. */
  follow(generation: number, isPodLeaving: boolean): void {
    if (generation !== this.#generation) this.#reset();
    this.#generation = generation;
    if (isPodLeaving && this.#rejected.some(({ why }) => isOverQuota(why))) this.#sinceMs = Infinity;
  }

  /** Removes the creation of pods during a pause. Rejections are forgotten when a plan needs no pod any more. */
  filter(steps: readonly Step[], nowMs: number): Step[] {
    if (!steps.some(({ type }) => type === 'createPod')) this.#reset();
    const isHeld = nowMs < this.#heldUntilMs;
    return isHeld ? steps.filter((step) => step.type !== 'createPod' && !isOfCreation(step)) : [...steps];
  }

  /** Evaluates performed steps; returns the pods that were rejected, at most as often as the back-off allows. */
  update(steps: readonly Step[], failed: readonly FailedStep[], nowMs: number): RejectedPod[] {
    const refused = failed.flatMap(({ step, error }): RejectedPod[] => {
      if (step.type !== 'createPod' || !isRejection(error)) return [];
      // A webhook that does not answer may come back.
      const isLasting = nowMs - this.#sinceMs >= LASTING_MS && error.reason !== 'InternalError';
      return [{ name: step.name, why: error.message, ...(isLasting && { isLasting }) }];
    });
    if (refused.length === 0) {
      if (steps.some(({ type }) => type === 'createPod')) this.#reset();
      return [];
    }
    this.#rejected = refused;
    this.#sinceMs = Math.min(this.#sinceMs, nowMs);
    const isDue = nowMs >= this.#backOffUntilMs;
    if (isDue) this.#backOffUntilMs = nowMs + backOffMs(FIRST_PAUSE_MS, this.#pauses++, LONGEST_PAUSE_MS);
    const isQuota = refused.every(({ why }) => isOverQuota(why));
    this.#heldUntilMs = Math.min(this.#backOffUntilMs, isQuota ? nowMs + QUOTA_PAUSE_MS : Infinity);
    return isDue ? refused : [];
  }

  /** When pods are created again, in milliseconds since 1970; Infinity if there is no pause. */
  dueAtMs(nowMs: number): number {
    return this.#heldUntilMs > nowMs ? this.#heldUntilMs : Infinity;
  }

  #reset(): void {
    this.#rejected = [];
    this.#heldUntilMs = this.#backOffUntilMs = 0;
    this.#pauses = 0;
    this.#sinceMs = Infinity;
  }
}

/**
 * The errors that count as a rejection. An unknown field gives `BadRequest` on create, and `InternalError` on apply. An
 * admission webhook that does not answer also gives `InternalError`.
 */
const REJECTIONS: readonly KubeErrorReason[] = ['Forbidden', 'Invalid', 'BadRequest', 'InternalError'];

/** Whether the API server rejected the object itself, rather than failed. */
export function isRejection(error: unknown): error is KubeError {
  return error instanceof KubeError && REJECTIONS.includes(error.reason);
}

function isOfCreation(step: Step): boolean {
  return step.type === 'event' && step.creationOf !== undefined;
}
