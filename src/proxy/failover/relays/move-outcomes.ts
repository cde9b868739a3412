import type { LegIndex } from '../../../dialog/record/record.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { FollowResult } from '../../../schema/reports/rehome-outcome.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import { wasAlive, type Answer } from '../../calls/liveness/cross-check.ts';
import type { Liveness } from '../../calls/liveness/liveness.ts';
import { newOutcome } from '../../calls/rehoming/new-outcome.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { DatedOutcome, PeerOutcomes } from '../../calls/rehoming/peer-outcomes.ts';

/** An endpoint gives these responses while it is busy with a request of its own. */
const BUSY: ReadonlySet<number> = new Set([491, 500]);

export interface MoveOutcomesParts {
  readonly config: ProxyConfig;
  readonly liveness: Liveness;
  readonly mesh: MeshView;
  readonly relayOutcomes: PeerOutcomes;
  readonly runtime: Runtime;
}

/** Notes how the endpoints of one call follow to another relay. A failure counts against a peer only if the call was alive. */
export class MoveOutcomes {
  readonly #parts: MoveOutcomesParts;
  readonly #call: Call;
  readonly #dated: readonly [DatedOutcome, DatedOutcome];
  /** What each endpoint has said about the call before the move; audio counts as `known`. */
  readonly #life: (Answer | undefined)[] = [];

  constructor(parts: MoveOutcomesParts, call: Call, relay: string) {
    this.#parts = parts;
    this.#call = call;
    this.#dated = [this.#newOutcome(0, relay), this.#newOutcome(1, relay)];
  }

  /** Tells all pods that this is a canary call whose outcomes are pending. */
  open(): void {
    for (const leg of BOTH_LEGS) this.#note(leg, 'checking');
  }

  /** Marks the outcomes that are still pending as unproven, since nothing more will be learned about them. */
  close(): void {
    for (const leg of BOTH_LEGS) this.#giveUp(leg);
  }

  noteAudio(leg: LegIndex): void {
    this.#life[leg] = 'known';
  }

  /**
   * Asks those endpoints of a canary call that send no audio whether they know the call. This has to precede the move:
   * afterwards, a peer that ends a call upon its re-INVITE would look like a peer that had left before.
   */
  askSilent(done: () => void): void {
    const leg = BOTH_LEGS.find((each) => !this.#life[each] && this.#dated[each].outcome.doubt === 'checking');
    if (leg === undefined || this.#parts.config.rehoming.checkCalls === false) {
      done();
      return;
    }
    const { liveness } = this.#parts;
    const answered = (answer: Answer = 'cannotTell'): void => {
      this.#life[leg] = answer;
      // A dead call must not keep live calls waiting.
      if (answer === 'gone' || answer === 'silent') this.#giveUp(leg);
      this.askSilent(done);
    };
    liveness.probe(this.#call, leg, { isWanted: () => liveness.mayAsk(this.#call, leg), done: answered });
  }

  /** Notes the result of one leg, and returns whether it is proven, and so counts for or against the peer. */
  settle(leg: LegIndex, result: FollowResult, status = 0): boolean {
    const isProven = this.#isProven(leg, result, status);
    Object.assign(this.#dated[leg].outcome, { result, status });
    this.#note(leg, isProven ? undefined : 'unproven');
    return isProven;
  }

  #isProven(leg: LegIndex, result: FollowResult, status: number): boolean {
    if (result === 'refused') return !BUSY.has(status);
    if (result !== 'dropped' && result !== 'unreachable') return true;
    const life = this.#life[leg];
    return life ? wasAlive(life, status) : this.#parts.config.rehoming.checkCalls === false;
  }

  #giveUp(leg: LegIndex): void {
    if (this.#dated[leg].outcome.doubt === 'checking') this.#note(leg, 'unproven');
  }

  #note(leg: LegIndex, doubt: 'checking' | 'unproven' | undefined): void {
    const dated = this.#dated[leg];
    if (doubt) dated.outcome.doubt = doubt;
    else delete dated.outcome.doubt;
    this.#parts.relayOutcomes.note(dated, false);
  }

  #newOutcome(index: LegIndex, relay: string): DatedOutcome {
    const { mesh, runtime } = this.#parts;
    const beganMs = runtime.monotonicMs();
    const outcome = newOutcome(this.#call.record, index, mesh.pod);
    return { beganMs, outcome: { ...outcome, relay, attempt: Math.round(beganMs) } };
  }
}
