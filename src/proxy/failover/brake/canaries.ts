import { sortedBy } from '../../../common/order.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { PeerOutcomes } from '../../calls/rehoming/peer-outcomes.ts';
import { CANARY_CALLS } from '../../calls/rehoming/peer-verdicts.ts';
import type { CallMoves } from '../call-moves/call-moves.ts';
import type { Successors } from '../takeover/successors.ts';
import type { MoveResults } from '../call-moves/move-results.ts';
import { Canary, canaryCalls } from './canary.ts';

/** A shard with more calls than this is not moved whole as a canary while another pod can take single calls. */
const SMALL_SHARD = 10;
/** Canary calls are chosen among at most this many calls of each peer in each shard. */
const MAX_CANDIDATES = 50;

/** A shard that is to go to a pod, with its answered calls. */
export interface Load {
  readonly shard: string;
  readonly to: string;
  readonly calls: readonly Call[];
  /** The shard's calls by peer, but only for peers that have more calls on this pod than a canary takes. */
  readonly byPeer: ReadonlyMap<string, readonly Call[]>;
}

export interface CanariesParts {
  readonly callMoves: CallMoves;
  readonly successors: Successors;
  readonly leaving: LeavingPods;
  readonly moveResults: MoveResults;
  readonly outcomes: PeerOutcomes;
  readonly messenger: PodMessenger;
  readonly reach: ReachTable;
  readonly runtime: Runtime;
}

/**
 * Runs the canaries of a planned move: moves a few calls of each peer to each pod that is to get that peer's calls.
 * Only one canary runs at a time.
 */
export class Canaries {
  readonly #parts: CanariesParts;
  /** For each peer, the pods at which its canary is over. */
  readonly #tried = new Map<string, Set<string>>();
  /** The calls that have been canary calls, so that none is chosen twice. */
  readonly #chosen = new WeakSet<Call>();
  #current: Canary | undefined;

  constructor(parts: CanariesParts) {
    this.#parts = parts;
    parts.outcomes.listen((outcome) => this.#current?.learn(outcome));
  }

  /**
   * The pods that can get canary calls: those of this site that are not leaving. They report outcomes, whereas calls
   * that go to another site may get no re-INVITE at all.
   */
  get receivers(): string[] {
    return this.#parts.reach.sitePods.filter((pod) => !this.#parts.leaving.has(pod));
  }

  /** Forgets earlier canaries, which say nothing about the moves that begin now. */
  reset(): void {
    this.#tried.clear();
    this.#current = undefined;
  }

  /**
   * Begins the next canary, and returns the shards that have to wait. Without `mayHandOver`, only single calls move,
   * never a whole shard.
   */
  advance(loads: readonly Load[], mayHandOver: boolean): string[] {
    const { receivers } = this;
    this.#finish(receivers);
    const waiting = loads.filter((load) => receivers.includes(load.to) && this.#untried(load).length > 0);
    const [smallest] = sortedBy(waiting, ({ calls }) => [calls.length]);
    if (smallest)
      this.#current ??= this.#begin(
        smallest,
        waiting.filter(({ to }) => to === smallest.to),
        mayHandOver,
      );
    // While a canary of single calls runs, all shards wait, even if those calls were their last ones.
    const canary = this.#current;
    const held = canary && canary.shard === undefined ? loads : waiting;
    return held.map(({ shard }) => shard).filter((shard) => shard !== canary?.shard);
  }

  #finish(receivers: readonly string[]): void {
    const canary = this.#current;
    if (!canary || (receivers.includes(canary.pod) && !canary.isOver(this.#parts.runtime.monotonicMs())))
      return;
    this.#current = undefined;
    this.#noteTried(canary.decided, canary.pod);
  }

  #noteTried(peers: readonly string[], pod: string): void {
    for (const peer of peers) this.#tried.set(peer, (this.#tried.get(peer) ?? new Set<string>()).add(pod));
  }

  #untried({ byPeer, to }: Load): string[] {
    return [...byPeer.keys()].filter((peer) => this.#tried.get(peer)?.has(to) !== true);
  }

  /**
   * Starts a canary, with single calls or with this whole shard. A new pod has no shard that could take single calls,
   * so it gets the smallest shard first.
   */
  #begin({ calls, shard, to }: Load, loads: readonly Load[], mayHandOver: boolean): Canary | undefined {
    const peers = [...new Set(loads.flatMap((load) => this.#untried(load)))];
    const whole = (): Canary =>
      new Canary(
        { pod: to, shard },
        calls.filter(({ phase }) => phase.name === 'up'),
        peers,
        this.#parts.runtime.monotonicMs(),
      );
    if (mayHandOver && calls.length <= CANARY_CALLS) return whole();
    const mayGoWhole = mayHandOver && calls.length <= SMALL_SHARD;
    const canary =
      this.#moveSome(loads, peers, to) ?? (mayGoWhole ? undefined : this.#moveElsewhere(loads, peers));
    if (canary ?? mayHandOver) return canary ?? whole();
    this.#noteTried(peers, to);
    return undefined;
  }

  #moveElsewhere(loads: readonly Load[], peers: readonly string[]): Canary | undefined {
    const unknown = peers.filter((peer) => !this.#tried.has(peer));
    for (const pod of this.receivers) {
      const canary = this.#moveSome(loads, unknown, pod);
      if (canary) return canary;
    }
    return undefined;
  }

  /**
   * Moves a few calls of each peer to `pod` as a canary; undefined if no call can move there now. It prefers the newest
   * calls, which are the least likely to have lost their endpoints.
   */
  #moveSome(loads: readonly Load[], peers: readonly string[], pod: string): Canary | undefined {
    const { callMoves, runtime } = this.#parts;
    const candidates = loads
      .flatMap(({ byPeer }) => peers.flatMap((peer) => byPeer.get(peer)?.slice(-MAX_CANDIDATES) ?? []))
      .filter((call) => !this.#chosen.has(call) && callMoves.mayMove(call, pod));
    const calls = canaryCalls(candidates.reverse(), peers);
    if (calls.length === 0) return undefined;
    const canary = new Canary({ pod }, calls, peers, runtime.monotonicMs());
    runtime.log.info('moving a few calls first', { to: pod, calls: calls.length });
    for (const call of calls) this.#move(call, canary);
    return canary;
  }

  #move(call: Call, canary: Canary): void {
    const { callMoves, successors, moveResults, messenger, runtime } = this.#parts;
    const { id } = call.record;
    // Deferred by a timer, so that the canary first learns the outcome that has settled the call.
    const leaveOut = (): unknown => runtime.wheel.set(0, canary.leaveOut.bind(canary, publicPartOf(id)));
    this.#chosen.add(call);
    callMoves.move(call, canary.pod, (result) => {
      if (result !== 'moved') leaveOut();
      else
        moveResults.await(call, canary.pod, (failure) => {
          if (failure ?? successors.ofCall(canary.pod, call).kind === 'needsOwner')
            messenger.send(canary.pod, { kind: 'giveBack', id });
          if (!failure) leaveOut();
        });
    });
  }
}
