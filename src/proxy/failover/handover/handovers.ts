// Carries out the planned handovers of this pod's shards. Each handover waits for the brake, for a successor that is in
// sync, and for a moment without open exchanges.

import type { TimerEntry } from '../../../runtime/timing-wheel.ts';
import type { BrakeState } from '../../../schema/reports/brake-state.ts';
import type { MoveCause } from '../../../schema/status/move-causes.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { MissingTables } from '../../cluster/missing-tables.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import { objectionTo, type Successors } from '../takeover/successors.ts';
import type { MoveBrake } from '../brake/move-brake.ts';

/** How long open exchanges may delay a handover, in ms. */
const BUSY_LIMIT_MS = 4_000;
/** When a handover that did not happen is tried again, in ms. */
const RETRY_MS = 2_000;
/** A wait for a canary is reported as a refusal only once it has lasted this long, in ms. */
const QUIET_CANARY_MS = 3_000;
const CHECK_INTERVAL_MS = 50;
/**
 * The most handovers in progress at once. Their calls are held, and receivers could not claim many more shards in time.
 */
const MAX_PAUSED = 64;

/** A shard that this pod has to hand over while it owns it. */
export interface PlannedMove {
  shard: string;
  /** The next owner; any standby in sync if left out. */
  to?: string;
  /** Name of the cause in metrics and log. */
  cause: MoveCause;
  reason: string;
  /** `to` has just become a standby. The handover begins as soon as its copy is complete. */
  awaitsCopy?: boolean;
  /** This pod cannot wait any longer, so the shard may go to a pod that lacks its number tables. */
  isOverdue?: boolean;
}

/** A handover that has not begun, and why. */
export interface RefusedMove {
  shard: string;
  to: string;
  why: string;
  /** Set if the brake is the reason. */
  brakeState?: BrakeState;
}

export interface HandoversParts {
  readonly brake: MoveBrake;
  readonly calls: Calls;
  /** Called when a handover is refused, or no longer refused. */
  readonly changed: () => void;
  readonly successors: Successors;
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly missingTables: MissingTables;
  readonly siteReach: SiteReach;
}

interface Work extends PlannedMove {
  sinceMs: number;
  /** When the mesh was last told to hand over; -Infinity before that. */
  triedMs: number;
  hasBegun: boolean;
  /** Since when the brake has made this handover wait. */
  brakedMs?: number;
}

/**
 * Hands over shards when none of their calls is in the middle of an exchange, and again every 2 s until another pod owns
 * them. The mesh finishes a handover that has begun, even if it is no longer planned.
 */
export class Handovers {
  readonly #runtime: Runtime;
  readonly #parts: HandoversParts;
  readonly #work = new Map<string, Work>();
  readonly #refused = new Map<string, RefusedMove>();
  #planned: readonly PlannedMove[] = [];
  #overriding: readonly PlannedMove[] = [];
  #evacuating: readonly PlannedMove[] = [];
  #timer: TimerEntry | undefined;

  constructor(runtime: Runtime, parts: HandoversParts) {
    this.#runtime = runtime;
    this.#parts = parts;
  }

  /** Whether shards stay here because a canary is running, or because a peer does not follow. */
  get areBraked(): boolean {
    return this.#parts.brake.wait !== undefined;
  }

  /** Tells the brake that the pod shuts down, and may hold shards only until this time. */
  set stopsAtMs(atMs: number) {
    this.#parts.brake.stopsAtMs = atMs;
  }

  get refused(): RefusedMove[] {
    return [...this.#refused.values()];
  }

  /** Replaces the moves of an operator, of static mode, or of the drain of this pod. */
  plan(moves: readonly PlannedMove[]): void {
    this.#planned = moves;
    this.#follow();
  }

  /** Replaces the overriding moves, which take precedence over the moves given to `plan`. */
  override(moves: readonly PlannedMove[]): void {
    this.#overriding = moves;
    this.#follow();
  }

  /**
   * Replaces the moves of a pod that has stepped back. They take precedence over all other moves, since only this pod
   * knows which pods reach what it cannot reach.
   */
  stepBack(moves: readonly PlannedMove[]): void {
    this.#evacuating = moves;
    this.#follow();
  }

  #follow(): void {
    const moves = [...this.#planned, ...this.#overriding, ...this.#evacuating];
    const sinceMs = this.#runtime.monotonicMs();
    const planned = new Map(moves.map((move) => [move.shard, move]));
    for (const shard of this.#work.keys()) {
      if (planned.has(shard)) continue;
      this.#work.delete(shard);
      this.#accept(shard);
    }
    for (const [shard, move] of planned) {
      const known = this.#work.get(shard);
      if (known && known.to === move.to) Object.assign(known, move);
      else this.#work.set(shard, { ...move, sinceMs, triedMs: -Infinity, hasBegun: false });
    }
    this.#check();
  }

  /** Logs and counts the end of a handover. `owner` has the shard now; undefined means that this pod has kept it. */
  settled(shard: string, owner: string | undefined): void {
    const work = this.#work.get(shard);
    if (!work?.hasBegun) return;
    work.hasBegun = false;
    const { cause } = work;
    const { log, metrics } = this.#runtime;
    metrics.moves.inc({ cause, outcome: owner === undefined ? 'returned' : 'moved' });
    if (owner === undefined) log.info('handover failed; kept shard', { shard, to: work.to, cause });
    else log.info('handed over shard', { shard, to: owner, cause });
  }

  #check(): void {
    const { wheel } = this.#runtime;
    if (this.#timer) wheel.clear(this.#timer);
    this.#timer = undefined;
    if (this.#work.size === 0) return;
    this.#timer = wheel.set(CHECK_INTERVAL_MS, () => {
      this.#check();
    });
    const owned = new Set(this.#parts.mesh.ownedShards());
    const due = this.#unbraked(
      [...this.#work.values()].filter((work) => owned.has(work.shard) && this.#isDue(work)),
    );
    let paused = [...this.#work.values()].filter((work) => work.hasBegun && !owned.has(work.shard)).length;
    const busy = due.length > 0 && paused < MAX_PAUSED ? this.#busyShards() : new Set<string>();
    for (const work of due) {
      if (paused >= MAX_PAUSED) return;
      if (!busy.has(work.shard) || this.#isLate(work)) this.#begin(work);
      if (work.hasBegun) paused++;
    }
  }

  /** Returns the handovers that the brake lets go. Their wait for open exchanges begins only then. */
  #unbraked(due: readonly Work[]): Work[] {
    const nowMs = this.#runtime.monotonicMs();
    const waits = this.#parts.brake.review(
      due.map((work) => ({ ...work, to: work.to ?? this.#successor(work) ?? '' })),
    );
    for (const work of due) {
      const wait = waits.get(work.shard);
      if (wait === undefined) continue;
      work.sinceMs = nowMs;
      work.brakedMs ??= nowMs;
      if (wait.state === 'Holding' || nowMs - work.brakedMs > QUIET_CANARY_MS)
        this.#refuse(work, work.to ?? '', wait.why, wait.state);
    }
    return due.filter(({ shard }) => !waits.has(shard));
  }

  #begin(work: Work): void {
    const { mesh } = this.#parts;
    const { shard, cause, reason } = work;
    const to = work.to ?? this.#successor(work);
    if (to === undefined) {
      this.#refuse(work, '', 'no standby in sync that stays');
      return;
    }
    if (work.awaitsCopy === true && !this.#isLate(work) && !mesh.standbysInSync(shard).includes(to)) return;
    work.triedMs = this.#runtime.monotonicMs();
    const why = this.#objection(work, to) ?? mesh.handOver(shard, to);
    if (why !== undefined) {
      // Each change of the roster renews the leases, which is no fault unless it lasts.
      if (mesh.mayAct(shard) || this.#isLate(work)) this.#refuse(work, to, why);
      return;
    }
    work.hasBegun = true;
    this.#accept(shard);
    this.#runtime.log.info('handing over shard', { shard, to, cause, why: reason });
  }

  /**
   * Chooses the next owner of a shard. A remote standby gets the shard only if no local pod stays, or none gets in sync
   * in time. If all standbys leave, a pod that stays is made a standby.
   */
  #successor(work: Work): string | undefined {
    const { successors, leaving, mesh, siteReach } = this.#parts;
    const stays = (pod: string): boolean =>
      !leaving.has(pod) &&
      successors.ofShard(pod, work.shard).kind !== 'steppedBack' &&
      this.#mayGet(work, pod);
    const staysHere = (pod: string): boolean => stays(pod) && siteReach.isNear(pod);
    const best = successors.best(mesh.alivePods().filter(staysHere), work.shard);
    const local =
      mesh.successor(work.shard, (pod) => best.includes(pod)) ?? mesh.successor(work.shard, staysHere);
    if (local !== undefined) return local;
    const [sitePod] = best;
    if (mesh.inSyncStandbys(work.shard) > 0) mesh.setNextOwner(work.shard, sitePod);
    return sitePod === undefined || this.#isLate(work) ? mesh.successor(work.shard, stays) : undefined;
  }

  #objection(work: Work, pod: string): string | undefined {
    if (!this.#mayGet(work, pod)) return `${pod} waits for a number table`;
    return objectionTo(pod, this.#parts.successors.ofShard(pod, work.shard), work.cause);
  }

  #mayGet({ isOverdue }: Work, pod: string): boolean {
    return isOverdue === true || !this.#parts.missingTables.isBehind(pod);
  }

  #refuse({ shard, cause }: Work, to: string, why: string, brakeState?: BrakeState): void {
    const known = this.#refused.get(shard);
    if (known?.why === why && known.to === to) return;
    this.#refused.set(shard, { shard, to, why, ...(brakeState && { brakeState }) });
    this.#runtime.metrics.moves.inc({ cause, outcome: 'refused' });
    this.#runtime.log.info('handover refused; retrying', { shard, to, cause, why });
    this.#parts.changed();
  }

  #accept(shard: string): void {
    if (this.#refused.delete(shard)) this.#parts.changed();
  }

  #isDue({ triedMs }: Work): boolean {
    return this.#runtime.monotonicMs() - triedMs >= RETRY_MS;
  }

  #isLate({ sinceMs }: Work): boolean {
    return this.#runtime.monotonicMs() - sinceMs > BUSY_LIMIT_MS;
  }

  /** Shards with a call in the middle of an exchange. */
  #busyShards(): Set<string> {
    const busy = new Set<string>();
    for (const call of this.#parts.calls.values())
      if (!call.isFreeFor('handover')) busy.add(call.record.shard);
    return busy;
  }
}
