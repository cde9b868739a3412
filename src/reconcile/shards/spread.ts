import { sortedBy, type Rank } from '../../common/order.ts';
import { Tally } from '../../common/tally.ts';
import { podNameOf } from '../../schema/base/member-id.ts';
import type { Assignment, PlacementView } from './assignment.ts';
import type { PlanClock } from '../plan-clock.ts';
import { timeOf, type PodView } from '../views/pod-view.ts';
import type { ShardView } from '../views/shard-view.ts';

/** After this time, a pod that must be drained hands over to another pod with a complete copy, rather than wait for the chosen one. */
const SYNC_TIMEOUT_MS = 5000;

/** Distributes shards over pods. It counts the shards and dialogs that each pod gets. */
export class Spread {
  readonly #world: PlacementView;
  readonly #shards = new Tally<PodView>();
  readonly #dialogs = new Tally<PodView>();

  constructor(world: PlacementView) {
    this.#world = world;
  }

  /** Counts a shard that stays with its owner. */
  count(shard: ShardView, owner: PodView): void {
    this.#shards.add(owner, 1);
    this.#dialogs.add(owner, shard.dialogs);
  }

  /** Distributes the shards of one group evenly: the numbers of shards differ by at most one, and as few shards as possible move. */
  even(shards: readonly ShardView[]): Assignment[] {
    const { eligible } = this.#world;
    const kept = new Map(eligible.map((pod) => [pod, shards.filter((shard) => shard.owner === pod)]));
    const room = this.#quotas(kept, shards.length);
    const assignments: Assignment[] = [];
    const unassigned = shards.filter((shard) => shard.owner === undefined || !kept.has(shard.owner));
    for (const [pod, own] of kept) {
      const surplus = this.#world.spec.rebalance.enabled ? own.length - (room.get(pod) ?? 0) : 0;
      const released = new Set(releaseOrder(own).slice(0, Math.max(0, surplus)));
      unassigned.push(...released);
      for (const shard of own) if (!released.has(shard)) assignments.push(this.#assign(shard, pod, room));
    }
    return [...assignments, ...this.#assignAll(unassigned, room)];
  }

  /** The number of shards for each pod. If it cannot be equal, pods with more shards keep one more. */
  #quotas(kept: ReadonlyMap<PodView, readonly ShardView[]>, count: number): Map<PodView, number> {
    const pods = sortedBy(kept, ([pod, own]) => [-own.length, ...this.#loadRank(pod)]).map(([pod]) => pod);
    const floor = Math.floor(count / Math.max(1, pods.length));
    const more = count - floor * pods.length;
    return new Map(pods.map((pod, index) => [pod, index < more ? floor + 1 : floor]));
  }

  /** Assigns shards without an owner to pods with room, those with the most dialogs first. */
  #assignAll(shards: readonly ShardView[], room: Map<PodView, number>): Assignment[] {
    return sortedBy(shards, ({ dialogs, name }) => [-dialogs, name]).map((shard) => {
      const pod = this.#bestPod(shard, room);
      return pod === undefined ? { shard, owner: shard.owner } : this.#assign(shard, pod, room);
    });
  }

  /**
   * Chooses a pod with room for a shard. It prefers the destination of a move in progress, then a pod with a complete
   * replica, then the pod with the least load.
   */
  #bestPod(shard: ShardView, room: ReadonlyMap<PodView, number>): PodView | undefined {
    const { eligible, receivers, draining } = this.#world;
    const mustMoveNow = shard.owner !== undefined && draining.has(shard.owner.name);
    const pods = mustMoveNow ? receivers : eligible;
    const isLate = mustMoveNow && isHeldUp(shard, this.#world.clock);
    return sortedBy(pods, (pod) => {
      const hasCopy = shard.standbysInSync.includes(pod.member);
      const isDestination = shard.resource.status?.pendingMove?.to === pod.name;
      const isGoing = mustMoveNow && hasCopy && isDestination;
      const lack = Math.max(0, 1 - (room.get(pod) ?? 0));
      return [!isGoing, isLate && !hasCopy, lack, !isDestination, !hasCopy, ...this.#loadRank(pod)];
    })[0];
  }

  #whyMove({ owner }: ShardView, to: PodView): Assignment['move'] {
    if (owner === undefined || owner === to) return undefined;
    const draining = this.#world.draining.get(owner.name);
    if (draining !== undefined) return draining;
    return { cause: 'Rebalance', reason: `${to.name} has fewer shards than ${owner.name}` };
  }

  #assign(shard: ShardView, owner: PodView, room: Map<PodView, number>): Assignment {
    this.count(shard, owner);
    room.set(owner, (room.get(owner) ?? 0) - 1);
    return { shard, owner, move: this.#whyMove(shard, owner) };
  }

  #loadRank(pod: PodView): Rank {
    return [this.#shards.countOf(pod), this.#dialogs.countOf(pod), pod.name];
  }
}

/** Whether the new owner has lacked a complete copy for too long. */
function isHeldUp({ resource, standbysInSync }: ShardView, clock: PlanClock): boolean {
  const pending = resource.status?.pendingMove;
  if (pending === undefined || !clock.hasReached(timeOf(pending.requestedAt) + SYNC_TIMEOUT_MS)) return false;
  return !standbysInSync.some((member) => podNameOf(member) === pending.to);
}

/** The order in which shards leave a pod with too many: first those that are moving already, then those with the fewest dialogs. */
function releaseOrder(shards: readonly ShardView[]): ShardView[] {
  return sortedBy(shards, ({ dialogs, name, resource }) => [
    resource.status?.pendingMove?.cause !== 'Rebalance',
    dialogs,
    name,
  ]);
}
