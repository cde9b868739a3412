import { peerOf } from '../../../dialog/record/peer-of.ts';
import { formatHostPort } from '../../../common/host-port.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { FollowResult } from '../../../schema/reports/rehome-outcome.ts';
import type { Runtime } from '../../base/runtime.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { Answer } from '../../calls/liveness/cross-check.ts';
import { peersOf, type Turn } from '../../calls/pacer.ts';
import type { CounterCheckParts } from '../../calls/rehoming/counter-check.ts';
import type { DatedOutcome, PeerOutcomes } from '../../calls/rehoming/peer-outcomes.ts';

/** An endpoint gives these responses while it is busy with a request of its own. */
const BUSY: ReadonlySet<number> = new Set([491, 500]);

export interface MoveOutcomesParts extends CounterCheckParts {
  readonly config: ProxyConfig;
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
    this.#ask(leg, (answer) => {
      this.#life[leg] = answer;
      // A dead call must not keep live calls waiting.
      if (answer === 'gone' || answer === 'silent') this.#giveUp(leg);
      this.askSilent(done);
    });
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
    if (life === undefined) return this.#parts.config.rehoming.checkCalls === false;
    // An endpoint that answers the re-INVITE has not vanished. It only ignores checks.
    return life === 'silent' ? status === 481 : life !== 'gone';
  }

  #giveUp(leg: LegIndex): void {
    if (this.#dated[leg].outcome.doubt === 'checking') this.#note(leg, 'unproven');
  }

  #ask(leg: LegIndex, done: (answer: Answer) => void): void {
    const { dialogChecks, pacer, writer } = this.#parts;
    const call = this.#call;
    const run = (): Turn => {
      if (!dialogChecks.mayAsk(call, leg)) {
        done('cannotTell');
        return 'needless';
      }
      if (!writer.prepareCSeq(call, leg)) return 'later';
      dialogChecks.crossCheck(call, leg, { done });
      return 'sent';
    };
    pacer.add({ priority: 'retry', peers: peersOf(call.record, [leg]), run });
  }

  #note(leg: LegIndex, doubt: 'checking' | 'unproven' | undefined): void {
    const dated = this.#dated[leg];
    if (doubt) dated.outcome.doubt = doubt;
    else delete dated.outcome.doubt;
    this.#parts.relayOutcomes.note(dated, false);
  }

  #newOutcome(index: LegIndex, relay: string): DatedOutcome {
    const { mesh, runtime } = this.#parts;
    const { id, legs } = this.#call.record;
    const leg = legs[index];
    const beganMs = runtime.monotonicMs();
    return {
      beganMs,
      outcome: {
        peer: peerOf(leg),
        call: publicPartOf(id),
        leg: index,
        address: formatHostPort(leg.peer.address, leg.peer.port),
        pod: mesh.pod,
        relay,
        attempt: Math.round(beganMs),
        version: 0,
        isPlanned: true,
        isReturn: false,
        result: 'unreachable',
        status: 0,
        sentThrough: '',
        hasStableContact: false,
        byeTo: '',
        requestTo: '',
      },
    };
  }
}
