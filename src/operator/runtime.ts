import type { KubeApi } from '../kube/api.ts';
import type { StepOf } from '../reconcile/step.ts';
import type { Clock } from '../runtime/clock.ts';
import type { Logger } from '../runtime/logger.ts';
import type { OperatorMetrics } from './metrics.ts';

/** Services of the process that all parts of the operator use. */
export interface OperatorRuntime {
  readonly api: KubeApi;
  readonly clock: Clock;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
  /** Returns unpredictable numbers in [0, 1). */
  readonly random: () => number;
  readonly log: Logger;
  readonly metrics: OperatorMetrics;
  /** Writes an Event into a namespace. */
  readonly event: (step: StepOf<'event'>, namespace: string) => void;
}
