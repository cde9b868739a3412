import { groupBy } from '../../../common/group-by.ts';
import { sumOf } from '../../../common/sum.ts';
import { publicPartOf } from '../../../dialog/addresses/token.ts';
import { peerOf } from '../../../dialog/record/peer-of.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { BRAKE_TEXTS, type BrakeState } from '../../../schema/reports/brake-state.ts';
import type { MoveCause } from '../../../schema/status/move-causes.ts';
import { BOTH_LEGS, type Call } from '../../calls/call.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { Liveness } from '../../calls/liveness/liveness.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import {
  failureIn,
  faultText,
  peersIn,
  RECENT_MS,
  REMEMBERED_MS,
  suspicionIn,
  CANARY_CALLS,
  DECIDING_CALLS,
} from '../../calls/rehoming/peer-verdicts.ts';
import { stoppingFault } from '../../calls/rehoming/brake-rules.ts';
import { peersOfCall } from './canary.ts';
import { Canaries, type Load, type CanariesParts } from './canaries.ts';

/**
 * How the brake treats the moves of each cause.
 * - `optional`: nobody waits for the move. It begins with a canary. If a peer has failed, the pauses before its next
 * canaries grow.
 * - `tried`: the move begins with a canary.
 * - `free`: the move has no brake. For example, it leaves a pod that is worse off, or a user has named its shard.
 */
const BRAKING: Readonly<Record<MoveCause, 'free' | 'optional' | 'tried'>> = {
  Rebalance: 'optional',
  Preferred: 'optional',
  PodCordoned: 'tried',
  NodeCordoned: 'tried',
  TemplateChanged: 'tried',
  ScaleIn: 'tried',
  NodeShared: 'tried',
  PodDeleted: 'tried',
  AddressChanged: 'free',
  ByHand: 'free',
  FirstPlacement: 'free',
  PodDied: 'free',
  PodRestarted: 'free',
  PodUnready: 'free',
  ReturnHome: 'free',
  SiteDrained: 'free',
  Unknown: 'free',
};

const TRYING: BrakeWait = { state: 'Trying', why: BRAKE_TEXTS.Trying };

/** Moves that begin after a pause of at least this length get new canaries, in ms. */
const PAUSE_MS = 3_000;
/** How long the list of answered calls by shard is cached, in ms. */
const CENSUS_MS = 500;
const POLL_MS = 100;

/** A handover that is due. */
export interface BrakedMove {
  readonly shard: string;
  readonly to?: string;
  readonly cause: MoveCause;
}

/** Why the brake makes a move wait. */
export interface BrakeWait {
  readonly state: BrakeState;
  readonly why: string;
}

/** The answered calls of one shard. */
type ShardCalls = Pick<Load, 'byPeer' | 'calls'>;

export interface MoveBrakeParts extends CanariesParts {
  readonly calls: Calls;
  readonly config: ProxyConfig;
  readonly liveness: Liveness;
  readonly mesh: MeshView;
}

/** Lets a few calls of each peer go ahead of a planned move, and keeps the others at this pod if the peer does not follow. */
export class MoveBrake {
  /** A person has ordered this pod to give up its calls anyway: for a cordon or a rollout, or for a restart. */
  readonly forced = { byOrder: false, byRestart: false };
  /** Until when a pod that shuts down may keep calls. */
  stopsAtMs: number | undefined;
  readonly #parts: MoveBrakeParts;
  readonly #canaries: Canaries;
  /** The peers that have had more calls here than a canary takes, since the present moves began. */
  readonly #busyPeers = new Set<string>();
  /** The peers whose moved calls seem to have been dead, and since when, by the wall clock. */
  readonly #suspects = new Map<string, number>();
  /** The calls of these peers that have proved to be alive since then, each as its public id and the peer. */
  readonly #proven = new Set<string>();
  /** The peers that had a fault in the last review. */
  #faulty: readonly string[] = [];
  #census: Map<string, ShardCalls> | undefined;
  /** When the present moves began, and when they were last reviewed. */
  #beganMs = 0;
  #reviewedMs = -Infinity;
  #wait: BrakeWait | undefined;

  constructor(parts: MoveBrakeParts) {
    this.#parts = parts;
    this.#canaries = new Canaries(parts);
    parts.outcomes.listen(({ address, call, doubt, isPlanned, peer, result }) => {
      if (!isPlanned || !this.#proven.has(`${call} ${peer}`)) return;
      if (result === 'followed') this.#proven.delete(`${call} ${peer}`);
      // The endpoint makes a live call look dead by ending it upon its re-home, so all its failures count.
      if (doubt === 'unproven') parts.outcomes.removeDoubts(peer, address);
    });
  }

  /** Why moves wait now; undefined if none does. */
  get wait(): BrakeWait | undefined {
    const isReviewed = this.#parts.runtime.monotonicMs() - this.#reviewedMs < PAUSE_MS;
    return this.#isOn && isReviewed ? this.#wait : undefined;
  }

  /** Why moves wait now, as text; '' if no move waits. */
  get why(): string {
    return this.wait?.why ?? '';
  }

  get isHolding(): boolean {
    return this.wait?.state === 'Holding';
  }

  /**
   * Returns the shards that have to wait, each with its reason. Call this repeatedly for as long as the moves are due.
   */
  review(moves: readonly BrakedMove[], mayHandOver = true): Map<string, BrakeWait> {
    const braked = moves.filter(({ cause }) => BRAKING[cause] !== 'free');
    if (braked.length === 0 || !this.#isOn) return new Map();
    this.#noteReview();
    const waits = new Map([...this.#holds(braked), ...(mayHandOver ? this.#pathHolds(braked) : [])]);
    const untried = braked.filter(({ shard }) => !waits.has(shard));
    const trying =
      untried.length > 0 && this.#awaitsProofs()
        ? untried.map(({ shard }) => shard)
        : this.#canaries.advance(this.#loadsOf(untried), mayHandOver);
    for (const shard of trying) waits.set(shard, TRYING);
    [this.#wait] = waits.values();
    return waits;
  }

  /** Returns a test for the calls that should not move by themselves now, because one of their peers does not follow. */
  keeps(): (call: Call) => boolean {
    const { config, outcomes, runtime } = this.#parts;
    const sinceMs = runtime.monotonicMs() - REMEMBERED_MS;
    const failing = new Set(peersIn(config).filter((peer) => failureIn(outcomes.of(peer), sinceMs)));
    return (call) => this.#isOn && peersOfCall(call).some((peer) => failing.has(peer));
  }

  /**
   * Runs the canaries for a restart while the pod can still refuse the restart. Resolves to why the calls have to stay;
   * undefined if they can go.
   */
  async rehearse(): Promise<BrakeWait | undefined> {
    const { mesh, runtime } = this.#parts;
    const { receivers } = this.#canaries;
    const moves = mesh.ownedShards().map((shard, index): BrakedMove => ({
      shard,
      to: receivers[index % receivers.length] ?? '',
      cause: 'TemplateChanged',
    }));
    for (;;) {
      const [wait] = this.review(moves, false).values();
      if (wait?.state !== 'Trying') return wait;
      await new Promise<void>((resolve) => runtime.wheel.set(POLL_MS, resolve));
    }
  }

  get #isOn(): boolean {
    if (this.#parts.runtime.monotonicMs() >= (this.stopsAtMs ?? Infinity)) return false;
    return !this.forced.byOrder && !this.forced.byRestart && this.#parts.config.rehoming.brake !== false;
  }

  #noteReview(): void {
    const nowMs = this.#parts.runtime.monotonicMs();
    if (nowMs - this.#reviewedMs >= PAUSE_MS) {
      this.#beganMs = nowMs;
      this.#forgetCanaries();
      this.#busyPeers.clear();
    }
    this.#reviewedMs = nowMs;
  }

  #forgetCanaries(): void {
    this.#canaries.reset();
    this.#suspects.clear();
    this.#proven.clear();
  }

  /**
   * Finds the live calls of each peer whose unproven failures would stop the moves, since its next canary needs calls
   * that are known to be alive before they move. Returns whether answers are still missing.
   */
  #awaitsProofs(): boolean {
    const { config, liveness, outcomes, runtime } = this.#parts;
    for (const peer of peersIn(config).filter((each) => !this.#suspects.has(each))) {
      const planned = outcomes
        .of(peer)
        .filter(({ outcome }) => outcome.isPlanned && outcome.doubt !== 'checking');
      const faults = [0, RECENT_MS].map((agoMs) => suspicionIn(planned, this.#beganMs - agoMs));
      if (faults.some((fault) => fault?.example.doubt && fault.failed >= DECIDING_CALLS))
        this.#suspects.set(peer, runtime.wallMs());
    }
    let isWaiting = false;
    for (const [peer, sinceMs] of this.#suspects)
      for (const call of [...this.#shards().values()].flatMap(({ byPeer }) => byPeer.get(peer) ?? [])) {
        const legs = BOTH_LEGS.filter((leg) => peerOf(call.record.legs[leg]) === peer);
        const answers = legs.map((leg) => liveness.isAliveSince(call, leg, sinceMs));
        if (answers.every(Boolean)) this.#proven.add(`${publicPartOf(call.record.id)} ${peer}`);
        isWaiting ||= answers.includes(undefined);
      }
    return isWaiting;
  }

  #holds(moves: readonly BrakedMove[]): Map<string, BrakeWait> {
    const { config, outcomes } = this.#parts;
    const holds = new Map<string, BrakeWait>();
    const faulty: string[] = [];
    for (const [isOptional, some] of groupBy(moves, ({ cause }) => BRAKING[cause] === 'optional')) {
      const due = { beganMs: this.#beganMs, nowMs: this.#reviewedMs, isOptional };
      const faults = peersIn(config).flatMap((peer) => stoppingFault(outcomes.of(peer), due) ?? []);
      faulty.push(...faults.map(({ example }) => example.peer));
      for (const { shard } of some) {
        const fault = faults.find(({ example }) => this.#shards().get(shard)?.byPeer.has(example.peer));
        if (fault)
          holds.set(shard, { state: 'Holding', why: `${BRAKE_TEXTS.Holding}, because ${faultText(fault)}` });
      }
    }
    if (this.#faulty.some((peer) => !faulty.includes(peer))) this.#forgetCanaries();
    this.#faulty = faulty;
    return holds;
  }

  /**
   * Holds back the shards with calls whose server only this pod reaches, since a pod that is emptied may not come back
   * to be their gateway. Without an operator, a pod that shuts down holds none: it usually restarts in place, and
   * should do so soon.
   */
  #pathHolds(moves: readonly BrakedMove[]): [string, BrakeWait][] {
    if (this.stopsAtMs !== undefined && !this.#parts.config.managed) return [];
    return moves.flatMap(({ cause, shard, to = '' }) => {
      const inheritance = BRAKING[cause] === 'tried' ? this.#parts.successors.ofShard(to, shard) : undefined;
      if (inheritance?.kind !== 'needsOwner') return [];
      const why = `${BRAKE_TEXTS.Holding}, because no other pod reaches server ${inheritance.name}. Allow the addresses of all pods there`;
      return [[shard, { state: 'Holding', why }]];
    });
  }

  #loadsOf(moves: readonly BrakedMove[]): Load[] {
    if (moves.length === 0) return [];
    const shards = this.#shards();
    for (const [peer, lists] of groupBy(
      [...shards.values()].flatMap(({ byPeer }) => [...byPeer]),
      ([name]) => name,
    ))
      if (sumOf(lists, ([, calls]) => calls.length) > CANARY_CALLS) this.#busyPeers.add(peer);
    return moves.map(({ shard, to = '' }) => {
      const { byPeer = [], calls = [] } = shards.get(shard) ?? {};
      const live = [...byPeer]
        .filter(([peer]) => this.#busyPeers.has(peer))
        .map(([peer, own]) => [peer, this.#liveAmong(own, peer)] as const);
      return { shard, to, calls, byPeer: new Map(live.filter(([, own]) => own.length > 0)) };
    });
  }

  /** Leaves out the calls of a suspect that have not proved to be alive, since a dead call is of no use as a canary. */
  #liveAmong(calls: readonly Call[], peer: string): readonly Call[] {
    if (!this.#suspects.has(peer)) return calls;
    return calls.filter(({ record }) => this.#proven.has(`${publicPartOf(record.id)} ${peer}`));
  }

  #shards(): ReadonlyMap<string, ShardCalls> {
    const { calls, runtime } = this.#parts;
    if (this.#census) return this.#census;
    const up = [...calls.values()].filter(({ phase, record }) => phase.name === 'up' && !record.subscription);
    const byShard = [...groupBy(up, ({ record }) => record.shard)];
    this.#census = new Map(byShard.map(([shard, own]) => [shard, { calls: own, byPeer: byPeerOf(own) }]));
    runtime.wheel.set(CENSUS_MS, () => (this.#census = undefined));
    return this.#census;
  }
}

function byPeerOf(calls: readonly Call[]): Map<string, Call[]> {
  const byPeer = new Map<string, Call[]>();
  for (const call of calls)
    for (const peer of peersOfCall(call)) if (!byPeer.get(peer)?.push(call)) byPeer.set(peer, [call]);
  return byPeer;
}
