import { STALL_LIMIT_MS } from '../../mesh/protocol/index.ts';
import type { Runtime } from '../base/runtime.ts';
import { SilenceTimer } from '../base/silence-timer.ts';
import type { RequestClaim, RequestClaims } from '../calls/request-claims.ts';

/** By then, a pod that has taken a ringing call over has ended the callee's first dialog, in ms. */
const UNDECIDED_LIMIT_MS = STALL_LIMIT_MS + 3_000;
/** Further steps can only be retransmissions, and are dropped. */
const MAX_STEPS = 16;

/** What waits for the decision. */
export interface ContestedStep {
  readonly run: () => void;
  /** Whether it must not run without a decision. A 2xx may be outdated by then; if it is not, the callee repeats it. */
  readonly needsDecision?: boolean;
}

/** The wait of a call while it is not known whether another pod has its INVITE, too (design §4). */
export class InviteContest {
  #steps: ContestedStep[] = [];
  #state: 'open' | 'undecided' | 'decided' = 'open';

  /** `lost` gets the pod that goes on with the INVITE instead; the steps that have waited run after it. */
  constructor(
    runtime: Runtime,
    claims: RequestClaims,
    claim: Omit<RequestClaim, 'done'>,
    lost: (winner: string) => void,
  ) {
    const limit = new SilenceTimer(runtime, UNDECIDED_LIMIT_MS, () => {
      this.#state = 'undecided';
      this.#run(({ needsDecision }) => needsDecision !== true);
    });
    const done = (winner: string | undefined): void => {
      limit.stop();
      this.#state = 'decided';
      if (winner !== undefined) lost(winner);
      this.#run(() => true);
    };
    claims.claim({ ...claim, done });
  }

  get isDecided(): boolean {
    return this.#state === 'decided';
  }

  /** Runs a step after the decision, or now if there is no more waiting for it. */
  add(step: ContestedStep): void {
    if (this.#state !== 'open') step.run();
    else if (this.#steps.length < MAX_STEPS) this.#steps.push(step);
  }

  #run(isDue: (step: ContestedStep) => boolean): void {
    const due = this.#steps.filter(isDue);
    this.#steps = this.#steps.filter((step) => !isDue(step));
    for (const { run } of due) run();
  }
}
