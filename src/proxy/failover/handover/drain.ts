// The shutdown of a pod, from the signal until the process may exit. `Drain.run` has the steps in order.

import type { DialogRecord } from '../../../dialog/record/record.ts';
import type { OwnRegistration } from '../../../policy/leaving/may-leave.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { SiteDrainStatus } from '../../../schema/reports/pod-report.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { CdrQueue } from '../../cdr/cdr-queue.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MissingTables } from '../../cluster/missing-tables.ts';
import type { PodMessenger } from '../../cluster/pod-messenger.ts';
import { CORDON_GRACE_MS, type NewCallPlacement, type ShardTable } from '../../cluster/placement.ts';
import type { ForwardedRequests } from '../../b2bua/dispatch/forwarded-requests.ts';
import type { HeldRequests } from '../../b2bua/dispatch/held-requests.ts';
import type { TargetChoices } from '../../b2bua/requests/target-choices.ts';
import type { TargetRegistrations } from '../../routing/trunk-registration/target-registrations.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import type { Backlog } from '../../transport/backlog.ts';
import { FinalByes, type FinalByesParts } from './final-byes.ts';
import type { Handovers, PlannedMove } from './handovers.ts';
import { RehomingWatch } from './rehoming-watch.ts';

/** How long calls may ring on before they get 503, in ms. */
const RINGING_GRACE_MS = 60_000;
/** How long a shard waits for a standby in sync, in ms. After that, this pod stops anyway, and a standby takes the shard over. */
const HANDOVER_LIMIT_MS = 10_000;
/** How long shards go only to the pods that an operator has chosen, in ms. */
const OPERATOR_CHOICE_MS = 5_000;
/** How long final BYEs may make no progress, in ms: the lease is missing, or endpoints are silent (64*T1). */
const STUCK_MS = 33_000;
/** How much longer than `drain.deletionWait` this pod stays for the votes that other leaving pods need, in ms. */
const VOTE_STAY_MS = 40_000;
/** How long after its handovers this pod waits for re-homing and for responses, in ms. It overlaps the wait for ringing calls, so the grace period covers it. */
const STAY_LIMIT_MS = RINGING_GRACE_MS;
/**
 * The minimum time for which this pod relays messages after the last leg has moved, in ms. A request has been sent four
 * times by then (RFC 3261 §17.1.2.2).
 */
const LAST_REQUESTS_MS = 4_000;
/** How much longer than `drain.deletionWait` the brake may keep calls, in ms. Calls ring on meanwhile, so the grace period covers it. */
const BRAKE_OVERTIME_MS = RINGING_GRACE_MS;
const POLL_MS = 50;

/** Why a pod that drains hands over its shards. */
export const SHUTDOWN = { cause: 'PodDeleted', reason: 'the pod is shutting down' } as const;

/** Returns what still needs the pods of this site; undefined if one of them stays. */
export type SiteRemainder = () => Pick<SiteDrainStatus, 'callsThroughPods' | 'shards'> | undefined;

export interface DrainParts extends FinalByesParts {
  readonly backlog: Backlog;
  readonly calls: Calls;
  readonly cdrQueue: CdrQueue;
  readonly choices: TargetChoices;
  readonly config: ProxyConfig;
  readonly forwarded: ForwardedRequests;
  readonly handovers: Handovers;
  readonly held: HeldRequests;
  readonly lastCalls: { ended: number };
  readonly leaving: LeavingPods;
  readonly missingTables: MissingTables;
  readonly messenger: PodMessenger;
  readonly placement: NewCallPlacement;
  readonly shards: ShardTable;
  readonly targetRegistrations: TargetRegistrations;
  readonly transactions: Transactions;
}

/**
 * Drains a pod that shuts down (design §8). The pod accepts new calls until its callers have noticed, hands over its
 * shards, lets ringing calls finish, and relays late messages. Calls whose peer does not follow stay for as long as the
 * grace period allows. If no pod can take its calls, it keeps them for `drain.deletionWait` and then ends them on both
 * sides, unless other pods may have taken them over.
 */
export class Drain {
  readonly #runtime: Runtime;
  readonly #parts: DrainParts;
  /** The moves that an operator, or the steering of this pod, has planned. */
  readonly #planned: () => readonly PlannedMove[];
  readonly #siteRemainder: SiteRemainder | undefined;
  #beganMs = 0;
  #handoverBeganMs = 0;
  #handoverEndedMs = 0;
  /** Since when there has been a pod that stays; undefined if there is none. */
  #successorSinceMs: number | undefined;
  /** How long the brake has kept calls beyond `drain.deletionWait`. The later waits are shorter by this time. */
  #overtimeMs = 0;

  constructor(
    runtime: Runtime,
    parts: DrainParts,
    planned: () => readonly PlannedMove[],
    siteRemainder?: SiteRemainder,
  ) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#planned = planned;
    this.#siteRemainder = siteRemainder;
  }

  /** Resolves when nothing needs this pod any more. */
  async run(): Promise<void> {
    const { calls, leaving, mesh, placement } = this.#parts;
    placement.isCordoned = true;
    this.#beganMs = this.#runtime.monotonicMs();
    this.#parts.handovers.stopsAtMs =
      this.#beganMs + this.#parts.config.drain.deletionWaitMs + BRAKE_OVERTIME_MS;
    const owned = mesh.ownedShards();
    // Even a pod without shards waits here: an operator drains and deletes an idle pod faster than its Service removes
    // it.
    await this.#until(CORDON_GRACE_MS, () => placement.isPastGrace() || !this.#hasSuccessor());
    this.#handoverBeganMs = this.#runtime.monotonicMs();
    const hadCalls = calls.size + this.#parts.choices.waiting > 0;
    await this.#until(Infinity, () => this.#isSettled());
    this.#handoverEndedMs = this.#runtime.monotonicMs();
    const isLast = !mesh.isRemoved && !this.#hasSuccessor() && this.#ownsCalls();
    if (isLast) await this.#endCalls();
    else await this.#finishRinging();
    await this.#serveOtherSites();
    await this.#relay(owned, hadCalls, isLast);
    // A shard that has come back meanwhile may have got new calls.
    this.#stopRinging();
    const stayMs = this.#beganMs + this.#parts.config.drain.deletionWaitMs + VOTE_STAY_MS;
    await this.#until(stayMs - this.#runtime.monotonicMs(), () => mesh.isRemoved || !leaving.haveCalls());
  }

  /** The last pod of a site is the only way to its private addresses, so it stays for the calls that need them (protocol §11). */
  async #serveOtherSites(): Promise<void> {
    const { config, mesh } = this.#parts;
    const siteRemainder = this.#siteRemainder;
    if (siteRemainder === undefined) return;
    const remainder = (): ReturnType<SiteRemainder> =>
      this.#isSettled() && mesh.ownedShards().length === 0 && !mesh.isRemoved ? siteRemainder() : undefined;
    const leftMs = this.#beganMs + config.drain.deletionWaitMs - this.#runtime.monotonicMs();
    await this.#until(leftMs, () => {
      const { callsThroughPods = 0, shards = 0 } = remainder() ?? {};
      return callsThroughPods + shards === 0;
    });
    const calls = remainder()?.callsThroughPods ?? 0;
    if (calls > 0)
      this.#runtime.log.warn('the last pod of the site stops while calls need it', {
        code: 'CALLS_NEED_SITE',
        calls,
      });
  }

  /**
   * Relays late messages until no shard has needed this pod for `drain.relayWait`. A shard comes back, and is handed
   * over again, when its new owner falls silent. The pod stays longer while other pods still re-home its calls, and
   * while requests that it holds or has forwarded await responses, which have to leave through its sockets. A pod
   * without calls waits only for such responses.
   */
  async #relay(owned: readonly string[], hadCalls: boolean, isLast: boolean): Promise<void> {
    const { config, messenger } = this.#parts;
    const { relayWaitMs } = config.drain;
    const rehoming = new RehomingWatch(messenger, this.#runtime.monotonicMs);
    let isNeeded = hadCalls && (this.#hasHandedOver(owned) || (!isLast && this.#ownsCalls()));
    let endMs = this.#runtime.monotonicMs() + relayWaitMs;
    await this.#until(Infinity, () => {
      const nowMs = this.#runtime.monotonicMs();
      if (!this.#isSettled() || this.#keepsRegistration()) {
        endMs = nowMs + relayWaitMs;
        isNeeded ||= this.#ownsCalls();
        rehoming.reset();
      } else if (this.#mayStayLonger() && !rehoming.poll()) {
        endMs = Math.max(endMs, nowMs + Math.min(relayWaitMs, LAST_REQUESTS_MS));
        return false;
      }
      if (nowMs < this.#forwardsUntilMs && this.#hasSuccessor() && !this.#parts.mesh.isRemoved) return false;
      if (nowMs >= endMs) return !(this.#mayStayLonger() && this.#owesResponses(nowMs));
      return !isNeeded && this.#mayLeaveEarly(hadCalls, nowMs);
    });
  }

  /** Whether another pod has yet to take a registration. Without an operator, a pod usually restarts in place, so it waits only for one try. */
  #keepsRegistration(): boolean {
    const { config, mesh, targetRegistrations } = this.#parts;
    const mayStay = config.managed && !this.#isOverdue;
    const isKept = ({ handover }: OwnRegistration): boolean =>
      handover === 'Pending' || (handover === 'Failed' && mayStay);
    return !mesh.isRemoved && targetRegistrations.reports.some(isKept);
  }

  #mayLeaveEarly(hadCalls: boolean, nowMs: number): boolean {
    return (hadCalls ? !this.#hasRinging() : this.#isIdle(nowMs)) && !this.#hasNeededCopies();
  }

  /** Whether the next owner of a dead pod's shard has yet to fetch the copies here. They may be the only ones. */
  #hasNeededCopies(): boolean {
    const { mesh } = this.#parts;
    if (mesh.isRemoved || !this.#hasSuccessor() || !mesh.hearsMajority()) return false;
    return mesh.report().shards.some(({ inSync, owner, records, role }) => {
      const hasOwner =
        owner !== undefined && mesh.isAlive(owner.pod) && mesh.bootOf(owner.pod) === owner.boot;
      return role !== 'owner' && records > 0 && !(hasOwner && inSync);
    });
  }

  /** The time until which callers may send new calls here, although the pod is unready. */
  get #forwardsUntilMs(): number {
    return this.#beganMs + (this.#parts.config.drain.forwardForMs ?? 0);
  }

  #isIdle(nowMs: number): boolean {
    const { calls, transactions } = this.#parts;
    return calls.size === 0 && transactions.count === 0 && !this.#owesResponses(nowMs);
  }

  #owesResponses(nowMs: number): boolean {
    const { backlog, forwarded, held } = this.#parts;
    return held.size > 0 || !backlog.isEmpty || forwarded.isAwaited(nowMs) || this.#hasRinging();
  }

  #mayStayLonger(): boolean {
    const waitedMs = this.#runtime.monotonicMs() - Math.max(this.#handoverEndedMs, this.#forwardsUntilMs);
    return waitedMs < STAY_LIMIT_MS - this.#overtimeMs && !this.#parts.mesh.isRemoved;
  }

  /** Whether no shard delays the shutdown any longer: all are gone, nobody can take them, or they have waited long enough. */
  #isSettled(): boolean {
    if (this.#handOver()) {
      this.#successorSinceMs = undefined;
      return true;
    }
    const nowMs = this.#runtime.monotonicMs();
    if (!this.#hasSuccessor()) {
      this.#successorSinceMs = undefined;
      if (this.#parts.mesh.isRemoved) return true;
      return !this.#needsSuccessor() || this.#isOverdue;
    }
    if (this.#successorSinceMs === undefined || this.#keepsShards()) this.#successorSinceMs = nowMs;
    return nowMs - this.#successorSinceMs >= HANDOVER_LIMIT_MS;
  }

  get #isOverdue(): boolean {
    return this.#runtime.monotonicMs() - this.#beganMs >= this.#parts.config.drain.deletionWaitMs;
  }

  /** Whether this pod keeps its shards for now: the brake makes them wait, or a successor lacks its number tables. */
  #keepsShards(): boolean {
    const { config, handovers, mesh, missingTables } = this.#parts;
    if (!handovers.areBraked)
      return !this.#isOverdue && mesh.alivePods().some((pod) => missingTables.isBehind(pod));
    this.#overtimeMs = Math.max(0, this.#runtime.monotonicMs() - this.#beganMs - config.drain.deletionWaitMs);
    return true;
  }

  /** Plans to hand over all shards; true if none is left. */
  #handOver(): boolean {
    const { handovers, mesh, shards } = this.#parts;
    // A shard that was removed from the cluster may still have calls.
    const known = new Set([...shards.all, ...mesh.ownedShards()]);
    const owned = [...known].filter((shard) => mesh.owns(shard));
    const chosen = new Map(this.#chosenMoves().map((move) => [move.shard, move]));
    const moves = owned.map(
      (shard) => chosen.get(shard) ?? { shard, ...SHUTDOWN, isOverdue: this.#isOverdue },
    );
    handovers.plan(this.#hasSuccessor() ? moves : []);
    return owned.length === 0;
  }

  #chosenMoves(): readonly PlannedMove[] {
    const sinceMs = this.#successorSinceMs ?? this.#handoverBeganMs;
    return this.#runtime.monotonicMs() - sinceMs < OPERATOR_CHOICE_MS ? this.#planned() : [];
  }

  /** Whether another pod is alive and not shutting down. */
  #hasSuccessor(): boolean {
    const { leaving, mesh } = this.#parts;
    return mesh.alivePods().some((pod) => !leaving.has(pod));
  }

  #needsSuccessor(): boolean {
    return this.#ownsCalls() || this.#parts.cdrQueue.needsSuccessor;
  }

  #ownsCalls(): boolean {
    for (const { record } of this.#parts.calls.values()) if (this.#isCallHere(record)) return true;
    return this.#parts.choices.waiting > 0;
  }

  /**
   * Whether the record is a call that this pod owns. Subscriptions do not count: their endpoints subscribe again
   * elsewhere.
   */
  #isCallHere({ shard, subscription }: DialogRecord): boolean {
    return !subscription && this.#parts.mesh.owns(shard);
  }

  /** Whether another pod got shards of this one: late messages of their calls may come here. */
  #hasHandedOver(before: readonly string[]): boolean {
    const { calls, mesh } = this.#parts;
    if (before.some((shard) => !mesh.owns(shard))) return true;
    for (const { record } of calls.values()) if (!mesh.owns(record.shard)) return true;
    return false;
  }

  async #finishRinging(): Promise<void> {
    await this.#until(RINGING_GRACE_MS - this.#overtimeMs, () => this.#isSettled() && !this.#hasRinging());
    this.#stopRinging();
  }

  /** Sends BYE to both sides of every call of this pod, unless other pods may have taken them over. */
  async #endCalls(): Promise<void> {
    const { calls, handovers, placement } = this.#parts;
    const { log, metrics } = this.#runtime;
    placement.isClosed = true;
    handovers.plan([]);
    this.#stopRinging();
    if (this.#leavesCallsUp()) return;
    const finalByes = new FinalByes(this.#parts);
    for (const call of calls.values()) if (this.#isCallHere(call.record)) finalByes.add(call);
    this.#parts.lastCalls.ended = finalByes.left;
    log.warn('no successor; terminating calls', { code: 'CALLS_ENDED', calls: finalByes.left });
    await this.#until(Infinity, () => {
      if (this.#mayLiveElsewhere()) return true;

      return finalByes.left === 0 || this.#runtime.monotonicMs() - finalByes.progressMs > STUCK_MS;
    });
    finalByes.isStopped = true;
    if (finalByes.left === 0 || this.#leavesCallsUp()) return;
    metrics.callsLost.inc({ reason: 'shutdown' }, finalByes.unsent);
    log.error('some calls could not be terminated', { code: 'CALLS_LEFT', calls: finalByes.left });
  }

  /**
   * Whether other pods may act for this pod's calls: they have removed this pod, or are silent and so may still be
   * alive.
   */
  #mayLiveElsewhere(): boolean {
    const { mesh } = this.#parts;
    return mesh.isRemoved || mesh.silentPods().length > 0;
  }

  #leavesCallsUp(): boolean {
    if (!this.#mayLiveElsewhere()) return false;
    const silent = this.#parts.mesh.silentPods();
    const event = 'calls left up; other pods may have taken them over';
    this.#runtime.log.warn(event, { code: 'CALLS_LEFT_ALONE', silent });
    return true;
  }

  #stopRinging(): void {
    for (const { phase } of [...this.#parts.calls.values()]) {
      if (phase.name !== 'ringing') continue;
      this.#runtime.metrics.callsLost.inc({ reason: 'drain' });
      phase.setup.giveUp({ status: 503, cause: 'shutdown' });
    }
  }

  #hasRinging(): boolean {
    for (const { phase } of this.#parts.calls.values()) if (phase.name === 'ringing') return true;
    return this.#parts.choices.waiting > 0;
  }

  /** Tells the other pods that this one is shutting down. */
  #announce(): void {
    this.#parts.leaving.announce(this.#needsSuccessor());
  }

  async #until(limitMs: number, done: () => boolean): Promise<void> {
    const endMs = this.#runtime.monotonicMs() + limitMs;
    this.#announce();
    while (!done() && this.#runtime.monotonicMs() < endMs) {
      await new Promise<void>((resolve) => {
        this.#runtime.wheel.set(POLL_MS, resolve);
      });
      this.#announce();
    }
  }
}

/** Creates the `Drain` of a pod that is about to stop. `planned` returns the moves that an operator has planned. */
export type NewDrain = (planned: () => readonly PlannedMove[], siteRemainder?: SiteRemainder) => Drain;
