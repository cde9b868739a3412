import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { MoveCause } from '../../../schema/status/move-causes.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import type { PlannedMove } from '../handover/handovers.ts';
import { SiteBoundCalls, type SiteBoundCallsParts } from './site-bound-calls.ts';
import { MOVE_LIMIT_MS, type Move, type MoveList, type MoveReason } from '../handover/move-list.ts';
import type { Orders } from '../handover/orders.ts';
import type { SiteDrain } from './site-drain.ts';
import { spread } from '../handover/spread.ts';

/** The most shards that a pod copies to other sites at once. A pod that shuts down has no such limit. */
const MAX_IN_FLIGHT = 32;
/** Paces the return of shards: in each round, a pod returns at most 1/`RETURN_ROUNDS` of a site's shards. */
const RETURN_ROUNDS = 12;
const RETURN_HOME = 'ReturnHome';
const PLANNER = Symbol('sites');

/** The services that the steering between sites uses. */
export interface SiteParts extends SiteBoundCallsParts {
  readonly config: ProxyConfig;
  readonly drain: SiteDrain;
  readonly list: MoveList;
  readonly monotonicMs: () => number;
  readonly orders: Orders;
  readonly shards: ShardTable;
}

/** Why all shards have to leave a pod. */
export interface Exit extends MoveReason {
  /** Whether the shards may go to another site if no pod of this site takes them. */
  readonly mayLeaveSite: boolean;
  readonly isUrgent: boolean;
}

/** Decides which shards this pod hands to other sites, and where the shards of other sites go when it leaves (protocol §11). */
export class SiteMoves {
  readonly #parts: SiteParts;
  readonly #bound: SiteBoundCalls;
  /**
   * The last owner of each shard in its home site. Endpoints that a partition has kept in that site still send to that
   * pod.
   */
  readonly #homeOwners = new Map<string, string>();
  /** Since when each shard of this pod could have returned, but for its calls that are bound to this site. */
  #dueSince = new Map<string, number>();

  constructor(parts: SiteParts) {
    this.#parts = parts;
    this.#bound = new SiteBoundCalls(parts);
  }

  /**
   * The moves of a pod that stays, which return shards to their home sites. New moves begin only if `isRound`, which
   * paces them.
   */
  planReturns(isRound: boolean): PlannedMove[] {
    const { list, mesh, monotonicMs, sites, siteStatuses } = this.#parts;
    this.#dropEnded((cause) => cause === RETURN_HOME);
    if (!isRound) return list.of(PLANNER);
    const nowMs = monotonicMs();
    const due = mesh.ownedShards().filter((shard) => {
      const home = sites.homeOf(shard);
      return home !== sites.own && siteStatuses.steady(home).length > 0;
    });
    this.#dueSince = new Map(due.map((shard) => [shard, this.#dueSince.get(shard) ?? nowMs]));
    const staying = this.#bound.moveAway(new Set(due));
    const isFree = (shard: string): boolean =>
      !staying.has(shard) || nowMs - (this.#dueSince.get(shard) ?? nowMs) > MOVE_LIMIT_MS;
    const free = due.filter((shard) => list.get(shard) === undefined && isFree(shard));
    for (const home of new Set(free.map((shard) => sites.homeOf(shard)))) this.#addReturns(home, free);
    return list.of(PLANNER);
  }

  /** The moves that empty this pod, apart from those of the site's own shards within the site. */
  planExit({ isUrgent, mayLeaveSite, ...why }: Exit): PlannedMove[] {
    const { drain, list, mesh, sites, siteStatuses } = this.#parts;
    const local = drain.isDrained ? [] : siteStatuses.takers(sites.own).filter((pod) => pod !== mesh.pod);
    const mayLeave = local.length === 0 && mayLeaveSite;
    this.#dropEnded(
      (cause, to) => cause === RETURN_HOME || (sites.isLocal(to) ? local.includes(to) : mayLeave),
    );
    const left = mesh.ownedShards().filter((shard) => list.get(shard) === undefined);
    const plan = mayLeave ? this.#planRemote() : this.#spread(this.#foreignShardsHere(), local);
    for (const shard of left) {
      const to = plan.get(shard);
      if (to !== undefined && (isUrgent || this.#hasRoom())) this.#add(shard, to, why);
    }
    return list.of(PLANNER);
  }

  /** Ends all moves that have not begun. */
  planNothing(): PlannedMove[] {
    this.#dropEnded(() => false);
    return [];
  }

  #addReturns(home: string, free: readonly string[]): void {
    const { shards, sites, siteStatuses } = this.#parts;
    const all = shards.all.filter((shard) => sites.homeOf(shard) === home);
    const plan = [...this.#spread(all, siteStatuses.steady(home))].filter(([shard]) => free.includes(shard));
    for (const [shard, to] of plan.slice(0, Math.ceil(all.length / RETURN_ROUNDS)))
      if (this.#hasRoom())
        this.#add(shard, to, { cause: RETURN_HOME, reason: `the shard belongs to ${home}` });
  }

  /**
   * Assigns this pod's shards to pods of other sites: each to its home site if possible, or else to the site that gets
   * the calls of this one.
   */
  #planRemote(): Map<string, string> {
    const { drain, mesh, shards, sites, siteStatuses } = this.#parts;
    const successor = drain.isDrained ? drain.to : drain.receiverOf(sites.own, undefined);
    // A site that is to be drained, or has just failed, is better than none.
    const lastResort = drain.isDrained ? [] : siteStatuses.takers().filter((pod) => !sites.isLocal(pod));
    const successors = successor === undefined ? lastResort : drain.receivers(successor);
    const homes = new Set(mesh.ownedShards().map((shard) => sites.homeOf(shard)));
    const plans = [...homes].flatMap((home) => {
      const atHome = home === sites.own ? [] : drain.receivers(home);
      const all = shards.all.filter((shard) => sites.homeOf(shard) === home);
      return [...this.#spread(all, atHome.length > 0 ? atHome : successors)];
    });
    return new Map(plans);
  }

  #foreignShardsHere(): string[] {
    const { mesh, shards, sites } = this.#parts;
    const isHere = (pod: string | undefined): boolean => pod !== undefined && sites.isLocal(pod);
    return shards.all.filter(
      (shard) => sites.homeOf(shard) !== sites.own && isHere(mesh.ownerOf(shard)?.pod),
    );
  }

  #spread(names: readonly string[], pods: readonly string[]): Map<string, string> {
    const { config, list, orders, shards } = this.#parts;
    const described = names.map((shard) => ({
      shard,
      kind: shards.groupOf(shard),
      owner: list.nextOwnerOf(shard),
      pinnedTo: [orders.valueOf('move', shard), config.placement[shard]].find((pod) =>
        pods.includes(pod ?? ''),
      ),
      formerOwner: this.#homeOwners.get(shard),
    }));
    return spread(described, pods);
  }

  #dropEnded(isWanted: (cause: MoveCause, to: string) => boolean): void {
    const { list, mesh, shards, sites, siteStatuses } = this.#parts;
    for (const shard of shards.all) {
      const owner = mesh.ownerOf(shard)?.pod;
      if (owner !== undefined && sites.siteOf(owner) === sites.homeOf(shard))
        this.#homeOwners.set(shard, owner);
    }
    const takers = siteStatuses.takers();
    const isPossible = ({ cause, to }: Move): boolean => takers.includes(to) && isWanted(cause, to);
    for (const { to } of list.dropEnded(PLANNER, isPossible)) siteStatuses.failed(to);
  }

  #hasRoom(): boolean {
    return this.#parts.list.of(PLANNER).length < MAX_IN_FLIGHT;
  }

  #add(shard: string, to: string, why: MoveReason): void {
    this.#parts.list.add(PLANNER, { shard, to, ...why, awaitsCopy: true });
  }
}
