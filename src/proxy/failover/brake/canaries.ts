import { sortedBy } from '../../../common/order.ts';
import { publicPartOf } from '../../../dialog/token.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Call } from '../../calls/call.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { Peers } from '../../cluster/pod-messenger.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { PeerOutcomes } from '../../calls/rehoming/peer-outcomes.ts';
import { TRIAL_CALLS } from '../../calls/rehoming/peer-verdicts.ts';
import type { CallMoves } from '../call-moves/call-moves.ts';
import type { Heirs } from '../takeover/successors.ts';
import type { MoveResults } from '../call-moves/move-results.ts';
import { MoveTrial, trialCalls } from './canary.ts';

/** A shard with more calls is no trial by itself while another pod can take single calls. */
const SMALL_SHARD = 10;
/** Trial calls are chosen among so many of each peer in each shard. */
const MAX_CANDIDATES = 50;

/** A shard that is to go to a pod, with its answered calls. */
export interface Load {
  readonly shard: string;
  readonly to: string;
  readonly calls: readonly Call[];
  /** The calls of those peers that have more calls on this pod than a trial takes. */
  readonly byPeer: ReadonlyMap<string, readonly Call[]>;
}

export interface MoveTrialsParts {
  readonly callMoves: CallMoves;
  readonly heirs: Heirs;
  readonly leaving: LeavingPods;
  readonly moveResults: MoveResults;
  readonly outcomes: PeerOutcomes;
  readonly peers: Peers;
  readonly reach: ReachTable;
  readonly runtime: Runtime;
}

/** Tries each peer at each pod that is to get its calls, at one pod at a time. */
export class MoveTrials {
  readonly #parts: MoveTrialsParts;
  /** The pods at which each peer was tried. */
  readonly #tried = new Map<string, Set<string>>();
  /** No call is chosen twice. */
  readonly #chosen = new WeakSet<Call>();
  #current: MoveTrial | undefined;

  constructor(parts: MoveTrialsParts) {
    this.#parts = parts;
    parts.outcomes.listen((outcome) => this.#current?.learn(outcome));
  }

  /** The pods that stay, and that report outcomes. Calls that go to another site may get no re-INVITE at all. */
  get receivers(): string[] {
    return this.#parts.reach.neighbours.filter((pod) => !this.#parts.leaving.has(pod));
  }

  /** Earlier trials say nothing about the moves that begin now. */
  reset(): void {
    this.#tried.clear();
    this.#current = undefined;
  }

  /** Returns the shards that have to wait, and begins the next trial. Without `mayHandOver`, only single calls move. */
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
    // While single calls are on trial, all shards wait, even if those calls were their last ones.
    const trial = this.#current;
    const held = trial && trial.shard === undefined ? loads : waiting;
    return held.map(({ shard }) => shard).filter((shard) => shard !== trial?.shard);
  }

  #finish(receivers: readonly string[]): void {
    const trial = this.#current;
    if (!trial || (receivers.includes(trial.pod) && !trial.isOver(this.#parts.runtime.monotonicMs()))) return;
    this.#current = undefined;
    this.#noteTried(trial.decided, trial.pod);
  }

  #noteTried(peers: readonly string[], pod: string): void {
    for (const peer of peers) this.#tried.set(peer, (this.#tried.get(peer) ?? new Set<string>()).add(pod));
  }

  #untried({ byPeer, to }: Load): string[] {
    return [...byPeer.keys()].filter((peer) => this.#tried.get(peer)?.has(to) !== true);
  }

  /** A new pod has no shard that could take single calls, so it gets the smallest shard first. */
  #begin({ calls, shard, to }: Load, loads: readonly Load[], mayHandOver: boolean): MoveTrial | undefined {
    const peers = [...new Set(loads.flatMap((load) => this.#untried(load)))];
    const whole = (): MoveTrial =>
      new MoveTrial(
        { pod: to, shard },
        calls.filter(({ phase }) => phase.name === 'up'),
        peers,
        this.#parts.runtime.monotonicMs(),
      );
    if (mayHandOver && calls.length <= TRIAL_CALLS) return whole();
    const mayGoWhole = mayHandOver && calls.length <= SMALL_SHARD;
    const trial =
      this.#moveSome(loads, peers, to) ?? (mayGoWhole ? undefined : this.#moveElsewhere(loads, peers));
    if (trial ?? mayHandOver) return trial ?? whole();
    this.#noteTried(peers, to);
    return undefined;
  }

  #moveElsewhere(loads: readonly Load[], peers: readonly string[]): MoveTrial | undefined {
    const unknown = peers.filter((peer) => !this.#tried.has(peer));
    for (const pod of this.receivers) {
      const trial = this.#moveSome(loads, unknown, pod);
      if (trial) return trial;
    }
    return undefined;
  }

  /** Undefined if no call can move there now. The newest calls are the least likely to have lost their endpoints. */
  #moveSome(loads: readonly Load[], peers: readonly string[], pod: string): MoveTrial | undefined {
    const { callMoves, runtime } = this.#parts;
    const candidates = loads
      .flatMap(({ byPeer }) => peers.flatMap((peer) => byPeer.get(peer)?.slice(-MAX_CANDIDATES) ?? []))
      .filter((call) => !this.#chosen.has(call) && callMoves.mayMove(call, pod));
    const calls = trialCalls(candidates.reverse(), peers);
    if (calls.length === 0) return undefined;
    const trial = new MoveTrial({ pod }, calls, peers, runtime.monotonicMs());
    runtime.log.info('moving a few calls first', { to: pod, calls: calls.length });
    for (const call of calls) this.#move(call, trial);
    return trial;
  }

  #move(call: Call, trial: MoveTrial): void {
    const { callMoves, heirs, moveResults, peers, runtime } = this.#parts;
    const { id } = call.record;
    // The trial has yet to learn the outcome that has settled the call.
    const leaveOut = (): unknown => runtime.wheel.set(0, trial.leaveOut.bind(trial, publicPartOf(id)));
    this.#chosen.add(call);
    callMoves.move(call, trial.pod, (result) => {
      if (result !== 'moved') leaveOut();
      else
        moveResults.await(call, trial.pod, (failure) => {
          if (failure ?? heirs.ofCall(trial.pod, call).kind === 'needsOwner')
            peers.send(trial.pod, { kind: 'giveBack', id });
          if (!failure) leaveOut();
        });
    });
  }
}
