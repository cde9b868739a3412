import { formatHostPort } from '../../../common/host-port.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import type { RehomeOutcome } from '../../../schema/reports/rehome-outcome.ts';
import type { Runtime } from '../../base/runtime.ts';
import { SilenceTimer } from '../../base/silence-timer.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { Answer } from '../../calls/liveness/cross-check.ts';
import { peersOf, type Turn } from '../../calls/pacer.ts';
import type { CounterCheckParts } from '../../calls/rehoming/counter-check.ts';
import type { PeerOutcomes } from '../../calls/rehoming/peer-outcomes.ts';
import type { Rehoming } from '../../calls/rehoming/rehoming.ts';

/** How long to wait for a response to a re-INVITE, in ms. It has been sent three times by then. */
const REFRESH_MS = 1_800;

export interface RollCallParts extends CounterCheckParts {
  readonly outcomes: PeerOutcomes;
  readonly rehoming: Rehoming;
  readonly runtime: Runtime;
}

/**
 * Finds the live calls of a peer whose moved calls seem to have been dead. A peer that ends a call upon its re-home looks the same afterwards,
 * so the remaining calls are asked before they move.
 */
export class RollCall {
  readonly #parts: RollCallParts;
  readonly #peer: string;
  readonly #beganMs: number;
  /** The calls that have been asked, by their public ids, and whether each is alive. */
  readonly #isAlive = new Map<string, boolean>();
  /** For each address that ignores checks, whether it has responded to a re-INVITE. */
  readonly #hasResponded = new Map<string, boolean>();
  #open = 0;

  constructor(parts: RollCallParts, peer: string) {
    this.#parts = parts;
    this.#peer = peer;
    this.#beganMs = parts.runtime.wallMs();
  }

  get isOpen(): boolean {
    return this.#open > 0;
  }

  isAlive({ record }: Call): boolean {
    return this.#isAlive.get(publicPartOf(record.id)) === true;
  }

  /**
   * Asks the peer whether it still knows this call, once only. A call that is newer than the roll call counts as alive.
   */
  add(call: Call): void {
    const { answeredMs, id, legs } = call.record;
    if (this.#isAlive.has(publicPartOf(id))) return;
    this.#isAlive.set(publicPartOf(id), true);
    if (answeredMs > this.#beganMs) return;
    for (const leg of BOTH_LEGS.filter((each) => peerOf(legs[each]) === this.#peer)) {
      this.#open++;
      this.#ask(call, leg, (isAlive) => {
        this.#open--;
        if (!isAlive) this.#isAlive.set(publicPartOf(id), false);
      });
    }
  }

  /**
   * Notes the outcome of a move. If a call that was found alive seems dead after its move, the counter-check does not
   * work with its endpoint, so all failures of that endpoint count from then on.
   */
  learn({ address, call, doubt, isPlanned, result }: RehomeOutcome): void {
    if (!isPlanned || this.#isAlive.get(call) !== true) return;
    // What the roll call has found says nothing about later moves of the call.
    if (result === 'followed') this.#isAlive.delete(call);
    if (doubt === 'unproven' && !this.isOpen) this.#parts.outcomes.removeDoubts(this.#peer, address);
  }

  #ask(call: Call, leg: LegIndex, done: (isAlive: boolean) => void): void {
    const { dialogChecks, pacer, writer } = this.#parts;
    const answered = (answer: Answer): void => {
      if (answer === 'silent') this.#refresh(call, leg, done);
      else done(answer !== 'gone');
    };
    const run = (): Turn => {
      if (!dialogChecks.mayAsk(call, leg)) {
        done(false);
        return 'needless';
      }
      if (!writer.prepareCSeq(call, leg)) return 'later';
      dialogChecks.crossCheck(call, leg, { done: answered });
      return 'sent';
    };
    pacer.add({ priority: 'retry', peers: peersOf(call.record, [leg]), run });
  }

  /** One re-INVITE for each address tells an endpoint that ignores checks from an endpoint that has vanished. */
  #refresh(call: Call, leg: LegIndex, done: (isAlive: boolean) => void): void {
    const { rehoming, runtime } = this.#parts;
    const { address, port } = call.record.legs[leg].peer;
    const key = formatHostPort(address, port);
    if (!this.#hasResponded.has(key) && call.isFreeFor('refresh')) {
      this.#hasResponded.set(key, false);
      rehoming.confirm(call, leg, (answer) => this.#hasResponded.set(key, answer !== 'silent'));
    }
    new SilenceTimer(runtime, REFRESH_MS, () => {
      done(this.#hasResponded.get(key) === true);
    });
  }
}
