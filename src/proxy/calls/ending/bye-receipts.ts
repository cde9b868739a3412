import type { LegIndex } from '../../../dialog/record/record.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';

/** How long a CDR waits for an endpoint to accept the pod's BYE, in ms. By then, the BYE has been sent three times. */
const LIMIT_MS = 3_000;

/** Collects the responses to the pod's own BYEs in one call. An endpoint that accepts its BYE was still in the call. */
export class ByeReceipts {
  readonly accepted: LegIndex[] = [];
  readonly #open: Set<LegIndex>;
  #settled: (() => void) | undefined;

  constructor(awaited: readonly LegIndex[]) {
    this.#open = new Set(awaited);
  }

  /** The first attempt of a BYE is over, with this final response or without any. */
  note(leg: LegIndex, status: number | undefined): void {
    if (status !== undefined && status < 300) this.accepted.push(leg);
    if (this.#open.delete(leg) && this.#open.size === 0) this.#settled?.();
  }

  /** Calls `settled`, perhaps several times, when the awaited BYEs have a result, or the time is over. */
  wait(runtime: Runtime, settled: () => void): void {
    this.#settled = settled;
    if (this.#open.size === 0) settled();
    else new SilenceTimer(runtime, LIMIT_MS, settled);
  }
}
