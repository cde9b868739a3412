import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';

/** How long a CDR waits for an endpoint to accept the pod's BYE, in ms. By then, the BYE has been sent three times. */
const LIMIT_MS = 3_000;

/** Collects the responses to the pod's own BYEs in one call. An endpoint that accepts its BYE was still in the call. */
export class ByeReceipts {
  #open: number;
  #isAccepted = false;
  #settled: (() => void) | undefined;

  constructor(byes: number) {
    this.#open = byes;
  }

  get isAccepted(): boolean {
    return this.#isAccepted;
  }

  /** The first attempt of a BYE is over, with this final response or without any. */
  note(status: number | undefined): void {
    this.#open--;
    if (status !== undefined && status < 300) this.#isAccepted = true;
    if (this.#isKnown) this.#settled?.();
  }

  /** Calls `settled`, perhaps several times, when one BYE is accepted, all have failed, or the time is over. */
  wait(runtime: Runtime, settled: () => void): void {
    this.#settled = settled;
    if (this.#isKnown) settled();
    else new SilenceTimer(runtime, LIMIT_MS, settled);
  }

  get #isKnown(): boolean {
    return this.#isAccepted || this.#open === 0;
  }
}
