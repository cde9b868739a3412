// Decides which pod and shard take a new call. A call stays at the pod that receives it, unless that pod has no shard
// of the call's group, is being drained, or has only shards of another site. `CallSharing` passes on some of the calls that would stay.

import { shardHash } from '../../dialog/addresses/token.ts';
import type { Owner } from '../../mesh/protocol/index.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from './mesh-view.ts';
import type { MissingTables } from './missing-tables.ts';
import type { SiteReach } from './reach/site-reach.ts';

/** How long a cordoned pod still takes new calls, in ms: until its callers have noticed (design §8). */
export const CORDON_GRACE_MS = 3_000;

/** How long after its cordon the calls of a pod may need to go to others, in ms: open exchanges delay them. */
const HANDED_OVER_MS = 7_000;

/** The group of shards that take any call. */
export const NO_GROUP = '';

/** A shard and its group. */
export interface GroupedShard {
  shard: string;
  group: string;
}

/** The shards of the cluster, by group and by their hash in tokens. */
export class ShardTable {
  /** Shards by their hash. Removed shards stay, because their last calls still have tokens with the hash. */
  readonly #byHash = new Map<string, string>();
  #groups: ReadonlyMap<string, string> = new Map();

  constructor(shards: readonly GroupedShard[]) {
    this.replace(shards);
  }

  /** Replaces the shards that new calls can get. */
  replace(shards: readonly GroupedShard[]): void {
    this.#groups = new Map(shards.map(({ shard, group }) => [shard, group]));
    for (const { shard } of shards) this.#byHash.set(shardHash(shard), shard);
  }

  /** The shard with this hash; undefined if there never was one. */
  find(hash: string): string | undefined {
    return this.#byHash.get(hash);
  }

  get all(): string[] {
    return [...this.#groups.keys()];
  }

  groupOf(shard: string): string {
    return this.#groups.get(shard) ?? NO_GROUP;
  }

  /** Shards that take calls of this group. */
  inGroup(group: string): string[] {
    return [...this.#groups].filter(([, each]) => each === group).map(([shard]) => shard);
  }
}

/** Which pod takes a new call. */
export type Placement =
  | { kind: 'here' }
  /** The pod that owns this shard. */
  | { kind: 'pod'; pod: string; shard: string }
  /** Nobody yet: the shard is being taken over. */
  | { kind: 'later'; shard: string }
  | { kind: 'nowhere' };

export interface PlacementParts {
  readonly mesh: MeshView;
  readonly missingTables: MissingTables;
  readonly siteReach: SiteReach;
  readonly shards: ShardTable;
}

/** Chooses the pod and the shard of each new call. */
export class NewCallPlacement {
  /** If set, all new calls are refused, because no pod could continue them. */
  isClosed = false;
  readonly #shards: ShardTable;
  readonly #mesh: MeshView;
  readonly #missingTables: MissingTables;
  readonly #siteReach: SiteReach;
  readonly #monotonicMs: Runtime['monotonicMs'];
  #isCordoned = false;
  #hasSteppedBack = false;
  #drainsTo: string | undefined;
  #cordonedSinceMs = Infinity;
  /** The shards that this pod owned when it was cordoned; none if it is not. */
  #leavingShards: readonly string[] = [];
  /** For each group, the index of the shard that got the last call. */
  readonly #lastTurns = new Map<string, number>();

  constructor(
    { mesh, missingTables, shards, siteReach }: PlacementParts,
    monotonicMs: Runtime['monotonicMs'],
  ) {
    this.#siteReach = siteReach;
    this.#shards = shards;
    this.#mesh = mesh;
    this.#missingTables = missingTables;
    this.#monotonicMs = monotonicMs;
  }

  /** After 3 s, the new calls of a cordoned pod go to others, if there are any. */
  set isCordoned(isCordoned: boolean) {
    this.#isCordoned = isCordoned;
    this.#followCordon();
  }

  /** While a destination is set, the pod acts as if cordoned, and prefers the pods there for new calls; '' for any pod. */
  set drainsTo(destination: string | undefined) {
    this.#drainsTo = destination;
    this.#followCordon();
  }

  /** A pod that has stepped back acts as if cordoned. */
  set hasSteppedBack(hasSteppedBack: boolean) {
    this.#hasSteppedBack = hasSteppedBack;
    this.#followCordon();
  }

  /** Whether nothing asks this pod to give up its calls. */
  get isStaying(): boolean {
    return !this.#isCordoned && !this.#hasSteppedBack && this.#drainsTo === undefined;
  }

  #followCordon(): void {
    const isCordoned = !this.isStaying;
    if (isCordoned === Number.isFinite(this.#cordonedSinceMs)) return;
    this.#mesh.setLeaving(isCordoned);
    this.#cordonedSinceMs = isCordoned ? this.#monotonicMs() : Infinity;
    this.#leavingShards = isCordoned ? this.#shards.all.filter((shard) => this.#mesh.owns(shard)) : [];
  }

  /** Whether this pod has been cordoned long enough for its callers to have noticed. */
  isPastGrace(): boolean {
    return this.#monotonicMs() - this.#cordonedSinceMs >= CORDON_GRACE_MS;
  }

  /** Whether other pods are about to take the calls of this one. */
  isHandingOver(): boolean {
    const cordonedMs = this.#monotonicMs() - this.#cordonedSinceMs;
    return cordonedMs >= 0 && cordonedMs < HANDED_OVER_MS && this.#mesh.alivePods().length > 0;
  }

  /** Whether callers that probe this pod should use another one. */
  turnsAway(): boolean {
    return this.#refusesAll() || (this.isPastGrace() && this.#mesh.alivePods().length > 0);
  }

  /** Whether busy pods may pass new calls on to this one. */
  get takesCallsOfOthers(): boolean {
    return this.isStaying && !this.#refusesAll();
  }

  /** The groups in which this pod has shards. */
  ownGroups(): Set<string> {
    return new Set(this.#mesh.takenOverShards().map((shard) => this.#shards.groupOf(shard)));
  }

  /** The other pods of this site that can take a call of this group, in a shard that is at home here. */
  peersIn(group: string): string[] {
    const near = this.#othersWith(group).filter((owner) => this.#siteReach.rankOf(owner) === 0);
    return [...new Set(near.map(({ pod }) => pod))];
  }

  #refusesAll(): boolean {
    return this.isClosed || this.#siteReach.isCutOff;
  }

  /**
   * Chooses the pod for a call of this group, the same one for a retransmitted INVITE. `isForwarded`: another pod chose
   * this one.
   */
  place(group: string, callId: string, isForwarded: boolean): Placement {
    if (this.#refusesAll()) return { kind: 'nowhere' };
    const shards = this.#mesh.takenOverShards();
    const owns = shards.some((shard) => this.#isOwned(shard, group));
    // A forwarded call stays even if the shard is not ready. Otherwise pods that all fetch copies would pass it around.
    const stays = isForwarded && (owns || this.#shards.all.some((shard) => this.#isOwned(shard, group)));
    const other = stays ? undefined : this.#betterOwner(group, callId, owns);
    if (other) return { kind: 'pod', ...other };
    return owns ? { kind: 'here' } : this.#laterIn(group);
  }

  #betterOwner(group: string, callId: string, owns: boolean): { pod: string; shard: string } | undefined {
    const mayStay = owns && !this.isPastGrace();
    const isAtHome = (shard: string): boolean => this.#isHome(shard) && this.#isOwned(shard, group);
    if (mayStay && this.#mesh.takenOverShards().some(isAtHome)) return undefined;
    const other = this.otherOwner(group, callId);
    return other && (!mayStay || this.#siteReach.rankOf(other, this.#drainsTo) === 0) ? other : undefined;
  }

  /** Another pod that can take a call of this group, the same one for a retransmitted INVITE. */
  otherOwner(group: string, callId: string): { pod: string; shard: string } | undefined {
    const others = this.#withoutBusy(this.#nearest(this.#othersWith(group)));
    return others[parseInt(shardHash(callId), 16) % others.length];
  }

  /** As {@link place}, but at one of these pods; undefined if none of them can take the call. */
  placeAt(pods: readonly string[], group: string, callId: string): Placement | undefined {
    const owners = this.#refusesAll() ? [] : this.#othersWith(group).filter(({ pod }) => pods.includes(pod));
    const owner = owners[parseInt(shardHash(callId), 16) % owners.length];
    return owner && { kind: 'pod', ...owner };
  }

  /** The shard of a new call here: this pod's shards of the group in turn, those with a lease first, and among them those that are at home. */
  nextShard(group: string): string | undefined {
    if (this.#refusesAll()) return undefined;
    return (
      this.#takeTurn(group, (shard) => this.#isHome(shard) && this.#mesh.mayAct(shard)) ??
      this.#takeTurn(group, (shard) => this.#mesh.mayAct(shard)) ??
      this.#takeTurn(group, (shard) => this.#isHome(shard)) ??
      this.#takeTurn(group, () => true)
    );
  }

  #isHome(shard: string): boolean {
    return this.#siteReach.isHome(shard, this.#mesh.pod);
  }

  #nearest(owners: { pod: string; shard: string }[]): { pod: string; shard: string }[] {
    const least = Math.min(...owners.map((each) => this.#siteReach.rankOf(each, this.#drainsTo)));
    return owners.filter((each) => this.#siteReach.rankOf(each, this.#drainsTo) === least);
  }

  /** The first accepted shard of the group after the one that was chosen last. */
  #takeTurn(group: string, accepts: (shard: string) => boolean): string | undefined {
    const shards = this.#mesh.takenOverShards();
    const last = this.#lastTurns.get(group) ?? 0;
    for (let step = 1; step <= shards.length; step++) {
      const turn = (last + step) % shards.length;
      const shard = shards[turn] ?? '';
      if (!this.#isOwned(shard, group) || !accepts(shard)) continue;
      this.#lastTurns.set(group, turn);
      return shard;
    }
    return undefined;
  }

  #isOwned(shard: string, group: string): boolean {
    return this.#shards.groupOf(shard) === group && this.#mesh.owns(shard);
  }

  /** Shards of the group whose owners are other pods that take calls. */
  #othersWith(group: string): { pod: string; shard: string }[] {
    return this.#shards.inGroup(group).flatMap((shard) => {
      const owner = this.#mesh.ownerOf(shard);
      return owner && this.#takesCalls(owner) ? [{ pod: owner.pod, shard }] : [];
    });
  }

  /** Whether an owner can take new calls. After a restart it lacks its former shards, and would pass a call on or back. */
  #takesCalls({ boot, pod }: Owner): boolean {
    const isReached = this.#mesh.isAlive(pod) && !this.#mesh.isStuck(pod);
    return isReached && this.#mesh.bootOf(pod) === boot && !this.#missingTables.at(pod);
  }

  /**
   * A cordoned pod avoids the pods that are taking over its calls, if there are others. They may answer too late: the
   * caller would retransmit its INVITE, and the Service, which no longer leads here, would start a second call at
   * another pod.
   */
  #withoutBusy<T extends { pod: string }>(owners: T[]): T[] {
    const busy = this.#leavingShards.map((shard) => this.#mesh.ownerOf(shard)?.pod);
    const calm = owners.filter(({ pod }) => !busy.includes(pod));
    return calm.length > 0 ? calm : owners;
  }

  /** A call waits for a shard of its group that is being handed over or taken over from a dead pod, or whose owner waits for a number table. */
  #laterIn(group: string): Placement {
    const unsettled = this.#shards.inGroup(group).find((shard) => {
      if (this.#mesh.owns(shard)) return !this.#mesh.isReady(shard);
      const owner = this.#mesh.ownerOf(shard);
      return owner === undefined || !this.#takesCalls(owner);
    });
    return unsettled === undefined ? { kind: 'nowhere' } : { kind: 'later', shard: unsettled };
  }
}
