import { sortedBy } from '../../../common/order.ts';
import { Tally } from '../../../common/tally.ts';
import { costOf } from '../../../policy/reach/inheritance.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Sites } from '../../base/sites.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { ShardTable } from '../../cluster/placement.ts';
import type { PlannedMove } from '../handover/handovers.ts';
import type { Successors } from '../takeover/successors.ts';
import { nextMoves, type HeldShard } from './even-shares.ts';
import { MOVE_LIMIT_MS, type Move, type MoveList, type MoveReason } from '../handover/move-list.ts';
import type { Orders } from '../handover/orders.ts';
import type { PodStatuses } from './pod-statuses.ts';
import type { SteadyPods } from './steady-pods.ts';

const PLANNER = Symbol('shares');

export interface ShardMovesParts {
  readonly config: ProxyConfig;
  readonly successors: Successors;
  readonly list: MoveList;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly orders: Orders;
  readonly shards: ShardTable;
  readonly sites: Sites;
  readonly statuses: PodStatuses;
  readonly steadyPods: SteadyPods;
}

/** Decides which shards this pod hands over, and to which pod of its pool. */
export class ShardMoves {
  readonly #parts: ShardMovesParts;
  /** Shards that a person has just asked to move, and when. They do not wait for a rebalance. */
  readonly #asked = new Map<string, number>();

  constructor(parts: ShardMovesParts) {
    this.#parts = parts;
  }

  /** Whether this pod, for its part, lets a rebalance begin. */
  get mayRebalance(): boolean {
    const { config, list, steadyPods } = this.#parts;
    const isIdle = list.of(PLANNER).length === 0 && this.#asked.size === 0;
    return config.rebalance.enabled && isIdle && steadyPods.isSteady && steadyPods.areShardsAtRest;
  }

  /** Notes that a person has asked to move this shard. */
  asked(shard: string): void {
    this.#asked.set(shard, this.#parts.monotonicMs());
  }

  /** The moves of a pod that stays: those that a person has asked for, and its part of a rebalance. */
  planShares(): PlannedMove[] {
    const { list, steadyPods } = this.#parts;
    const { receivers } = steadyPods;
    for (const { to } of this.#dropEnded(receivers)) steadyPods.failed(to);
    // Drops the moves that are left over from a cordon that has been withdrawn.
    for (const move of list.of(PLANNER)) if (move.cause === 'PodCordoned') list.drop(move);
    this.#addAsked(receivers);
    if (this.#isRebalanceDue(receivers)) this.#addRebalance(receivers);
    return list.of(PLANNER);
  }

  /** The moves that empty this pod. */
  planExit(why: MoveReason): PlannedMove[] {
    const { list, mesh, steadyPods } = this.#parts;
    const others = steadyPods.receivers.filter((pod) => pod !== mesh.pod);
    const failed = new Map(this.#dropEnded(others).map(({ shard, to }) => [shard, to]));
    for (const shard of mesh.ownedShards()) {
      if (list.get(shard)) continue;
      const to = this.#successorOf(shard, others, failed.get(shard));
      if (to !== undefined) this.#add({ shard, to, ...why });
    }
    return list.of(PLANNER);
  }

  #dropEnded(receivers: readonly string[]): Move[] {
    return this.#parts.list.dropEnded(PLANNER, ({ to }) => receivers.includes(to));
  }

  #addAsked(receivers: readonly string[]): void {
    const { list, mesh, orders } = this.#parts;
    for (const [shard, sinceMs] of this.#asked) {
      const to = orders.valueOf('move', shard) ?? '';
      const planned = list.get(shard);
      if (planned?.planner === PLANNER && planned.to !== to) list.drop(planned);
      const isThere = mesh.ownerOf(shard)?.pod === to && !planned;
      const isOver = this.#parts.monotonicMs() - sinceMs > MOVE_LIMIT_MS || !receivers.includes(to);
      if (isThere || isOver) this.#asked.delete(shard);
      else this.#beginAsked(shard, to);
    }
  }

  #beginAsked(shard: string, to: string): void {
    const { mesh } = this.#parts;
    if (!mesh.isReady(shard) || to === mesh.pod) return;
    this.#add({ shard, to, cause: 'ByHand', reason: `a move to ${to} was requested` });
  }

  /** A rebalance is due if every receiver agrees, and the receivers own all shards of the pool. */
  #isRebalanceDue(receivers: readonly string[]): boolean {
    const { mesh, statuses, steadyPods } = this.#parts;
    if (!this.mayRebalance || !receivers.every((pod) => statuses.of(pod)?.mayRebalance)) return false;
    return steadyPods.shards.every((shard) => receivers.includes(mesh.ownerOf(shard)?.pod ?? ''));
  }

  #addRebalance(receivers: readonly string[]): void {
    const { config, mesh, steadyPods } = this.#parts;
    const held = steadyPods.shards.map((shard) => this.#held(shard, receivers));
    for (const { shard, to } of nextMoves(held, receivers, config.rebalance.maxShardsInFlight)) {
      if (!mesh.owns(shard)) continue;
      const isHome = this.#held(shard, receivers).home === to;
      const why: MoveReason = isHome
        ? { cause: 'Preferred', reason: `the shard belongs to ${to}` }
        : { cause: 'Rebalance', reason: `${to} has fewer shards than ${mesh.pod}` };
      this.#add({ shard, to, ...why });
    }
  }

  /**
   * Describes a shard for `nextMoves`. A shard that a person has moved does not count in its owner's share, so that no
   * other shard goes back in its place.
   */
  #held(shard: string, receivers: readonly string[]): HeldShard {
    const { config, list, orders, shards, sites } = this.#parts;
    const movedTo = orders.valueOf('move', shard);
    const wishes = [movedTo, config.placement[shard]];
    const home = wishes.find((pod) => pod !== undefined && receivers.includes(pod));
    return {
      shard,
      // Each pod needs shards of its own site for new calls.
      group: `${sites.homeOf(shard)} ${shards.groupOf(shard)}`,
      owner: list.nextOwnerOf(shard),
      home,
      counts: home === undefined || home !== movedTo,
    };
  }

  /** Prefers, in this order: a pod that has not just failed, one that reaches what the calls need, one with a complete copy, the shard's home, the fewest shards. */
  #successorOf(shard: string, pods: readonly string[], failed: string | undefined): string | undefined {
    const { successors, list, mesh, shards } = this.#parts;
    const { home } = this.#held(shard, pods);
    const owners = new Tally(shards.all.map((each) => list.nextOwnerOf(each)));
    const inSync = mesh.standbysInSync(shard);
    return sortedBy(pods, (pod) => [
      pod === failed,
      costOf(successors.ofShard(pod, shard)),
      !inSync.includes(pod),
      pod !== home,
      owners.countOf(pod),
    ])[0];
  }

  #add(move: PlannedMove & { to: string }): void {
    if (this.#parts.list.get(move.shard) === undefined) this.#parts.list.add(PLANNER, move);
  }
}
