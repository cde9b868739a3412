import { peerOf } from '../../../dialog/record/peer-of.ts';
import type { RelayAddress } from '../../../dialog/record/relay-address.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { nameOfRelay } from '../../media/relay-client.ts';
import type { DatedOutcome, PeerOutcomes } from '../../calls/rehoming/peer-outcomes.ts';
import {
  CANARY_CALLS,
  DECIDING_CALLS,
  faultText,
  RESULT_WITHIN_MS,
} from '../../calls/rehoming/peer-verdicts.ts';
import { canaryProgress, stoppingFault } from '../../calls/rehoming/brake-rules.ts';

/** How long a passed canary lets the other calls of its peer move, in ms. */
const PASSED_MS = 60_000;
/**
 * How much longer each pod waits than the pod before it, in ms. All pods learn of a removed relay at once, and take
 * turns so that each knows the canaries of the earlier ones.
 */
const TURN_MS = 300;
const MAX_TURNS = 8;
/** After a pause of this length without a canary to start, a pod waits for its turn again, in ms. */
const PAUSE_MS = 3_000;

/**
 * What the brake says about the move of a call. `wait`: other calls are moving as canaries, or it is not yet this pod's
 * turn.
 */
export type RelayVerdict =
  | { readonly kind: 'go' | 'canary'; readonly relay: RelayAddress }
  | { readonly kind: 'wait' }
  | { readonly kind: 'hold'; readonly why: string };

type PeerVerdict = { readonly kind: 'go' | 'canary' | 'wait' } | (RelayVerdict & { kind: 'hold' });

export interface RelayCanariesParts {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly relayOutcomes: PeerOutcomes;
  readonly runtime: Runtime;
}

/**
 * Applies the brake to the emptying of a relay. The canary of a peer consists of the first calls that any pod moves.
 */
export class RelayCanaries {
  readonly #parts: RelayCanariesParts;
  /** The cached verdicts, by peer and relay. They last until the next outcome or round. */
  readonly #verdicts = new Map<string, PeerVerdict>();
  #turnMs = 0;
  #wantedMs = -Infinity;

  constructor(parts: RelayCanariesParts) {
    this.#parts = parts;
    parts.relayOutcomes.listen(this.nextRound.bind(this));
  }

  /** Clears the cached verdicts, because time has passed or an outcome has arrived. */
  nextRound(): void {
    this.#verdicts.clear();
  }

  /** Decides whether a call moves now, and to which of these relays. */
  review({ record: { legs } }: Call, relays: readonly RelayAddress[]): RelayVerdict {
    let held: RelayVerdict = { kind: 'hold', why: 'no other relay is ready' };
    for (const relay of relays) {
      if (this.#parts.config.rehoming.brake === false) return { kind: 'go', relay };
      const verdicts = legs.map((leg) => this.#verdictOn(peerOf(leg), nameOfRelay(relay)));
      const hold = verdicts.find((verdict) => verdict.kind === 'hold');
      if (hold) held = hold;
      else if (verdicts.every(({ kind }) => kind === 'go')) return { kind: 'go', relay };
      else if (!this.#isOwnTurn() || verdicts.some(({ kind }) => kind === 'wait')) return { kind: 'wait' };
      else return { kind: 'canary', relay };
    }
    return held;
  }

  #isOwnTurn(): boolean {
    const { mesh, runtime } = this.#parts;
    const nowMs = runtime.monotonicMs();
    if (nowMs - this.#wantedMs >= PAUSE_MS) {
      const earlier = mesh.alivePods().filter((pod) => pod < mesh.pod);
      this.#turnMs = nowMs + TURN_MS * (earlier.length % MAX_TURNS);
    }
    this.#wantedMs = nowMs;
    return nowMs >= this.#turnMs;
  }

  #verdictOn(peer: string, relay: string): PeerVerdict {
    const { relayOutcomes, runtime } = this.#parts;
    const key = `${peer} ${relay}`;
    const verdict =
      this.#verdicts.get(key) ?? verdictIn(relayOutcomes.of(peer), relay, runtime.monotonicMs());
    this.#verdicts.set(key, verdict);
    return verdict;
  }
}

function verdictIn(outcomes: readonly DatedOutcome[], relay: string, nowMs: number): PeerVerdict {
  // Missing audio may be the fault of one relay, or of its firewall.
  const all = outcomes.filter(({ outcome }) => outcome.result !== 'mute' || outcome.relay === relay);
  const atRelay = all.filter(({ outcome }) => outcome.relay === relay);
  const moves = { beganMs: nowMs, nowMs, isOptional: true };
  const fault = stoppingFault(all, moves) ?? stoppingFault(atRelay, moves);
  if (fault) return { kind: 'hold', why: faultText(fault) };
  const isRecent = ({ beganMs, outcome }: DatedOutcome): boolean =>
    nowMs - beganMs < (outcome.doubt === 'checking' ? RESULT_WITHIN_MS : PASSED_MS);
  const progressIn = (some: readonly DatedOutcome[]): ReturnType<typeof canaryProgress> =>
    canaryProgress(some.filter(isRecent).map(({ outcome }) => outcome));
  if (progressIn(atRelay).followed >= DECIDING_CALLS) return { kind: 'go' };
  const { failed, open } = progressIn(all);
  return { kind: open > 0 && open + failed >= CANARY_CALLS ? 'wait' : 'canary' };
}
