import type { MeshCore } from './core.ts';
import type { Evidence } from './evidence.ts';
import { placeShards, ringOrder } from './placement.ts';
import type { Candidacy, ShardState } from './shard-state.ts';
import type { LocalTurn, SiteWaits } from './site-waits.ts';

/** A standby is in sync only if the owner's last heartbeat is younger than this (protocol §1). */
export const HEARTBEAT_VALID_MS = 3000;
/** Delay between two ranks (protocol §3). */
const RANK_STEP_MS = 20;
/**
 * Delay between two ranks for a vacant shard in a large cluster. No call waits, and many rivals would keep all voters
 * busy.
 */
const LARGE_VACANCY_STEP_MS = 1000;
/** Delay before a pod claims a shard of which its copy is not in sync (protocol §3). */
const STALE_COPY_MS = 2000;
/** How long a shard must have been without an owner before it is vacant (protocol §3). */
export const VACANT_MS = 2000;
/** Best rank of a standby in sync that is about to leave: its calls would have to move twice. */
const LEAVING_RANK = 25;
/** Best rank of a pod whose copy is not in sync. */
const STALE_COPY_RANK = 100;
/** Best rank of a pod without a copy. */
const NO_COPY_RANK = 200;
/** Added to the rank of a pod in another site than the owner. */
const REMOTE_RANK = 1000;
/** When a wait of protocol §11 ends, how much later than the standbys in sync the other pods claim. */
const AFTER_WAIT_MS = { staleCopy: 600, noCopy: 1000 };

/** A cache of the placement that follows from shards and peers. It is needed often while a shard has no owner. */
interface Places {
  placementVersion: number;
  /** The proxies of this pod's site. */
  proxies: readonly string[];
  /** The first owner of each shard. */
  preferred: ReadonlyMap<string, string>;
  /** The place of this pod in the ring of each shard, filled when needed. */
  ringIndexes: Map<string, number>;
}

/** Whether this pod's copy of the shard was in sync at that time (protocol §1). */
export function inSyncAt(core: MeshCore, state: ShardState, atMs: number): boolean {
  const { copy, owner, standbys, heartbeatAtMs, heartbeatSequence } = state;
  return (
    copy.synced &&
    copy.epoch === owner?.epoch &&
    copy.sequence >= heartbeatSequence &&
    standbys.includes(core.pod) &&
    atMs - heartbeatAtMs < HEARTBEAT_VALID_MS
  );
}

/** Decides whether, why and when this pod claims a shard. */
export class Candidates {
  readonly #core: MeshCore;
  readonly #evidence: Evidence;
  readonly #waits: SiteWaits;
  #places: Places | undefined;

  constructor(core: MeshCore, evidence: Evidence, waits: SiteWaits) {
    this.#core = core;
    this.#evidence = evidence;
    this.#waits = waits;
  }

  /** This pod's candidacy, undefined if it has no reason to claim the shard (protocol §3). */
  of(state: ShardState): Candidacy | undefined {
    const { tenure } = state;
    if (this.#core.role === 'witness' || this.#core.hasResigned) return undefined;
    if (tenure !== undefined) return this.#renewal(state, tenure.renewAtMs);
    if (state.orphanSinceMs === Infinity) return this.#handover(state);
    const death = this.#evidence.ownerDeath(state);
    if (state.removed && state.store.size === 0) return undefined;
    return this.#isLocal(state) ? this.#localClaim(state, death) : this.#remoteClaim(state, death);
  }

  /** Whether this pod is in the site whose pods claim the shard first. */
  #isLocal(state: ShardState): boolean {
    return this.#core.site === '' || this.#firstSite(state) === this.#core.site;
  }

  /** Which pods claim the shard before those of other sites, and how long even one without a copy takes (protocol §11). */
  localTurn(state: ShardState): LocalTurn {
    const { peers, settings } = this.#core;
    const site = this.#firstSite(state);
    const rivals = [...peers.values()].filter((peer) => peer.site === site).length;
    const vacancyMs = 2 * VACANT_MS + rivals * this.#vacancyStepMs;
    const lengthMs = settings.suspectAfterMs + settings.failoverDelayMs + vacancyMs;
    return { site, lengthMs };
  }

  /** The site of the owner, or else the home site. */
  #firstSite({ home, ownerSite, shard }: ShardState): string {
    return ownerSite || (home ?? this.#core.siteOf(this.#currentPlaces().preferred.get(shard) ?? ''));
  }

  #localClaim(state: ShardState, death: string | undefined): Candidacy {
    const candidacy = this.#claim(state, death, this.#waits.localClaimAtMs());
    const hasExited = state.ownerSite !== '' && this.#evidence.ownerRefuses(state);
    return hasExited ? { ...candidacy, terms: { hasExited } } : candidacy;
  }

  #remoteClaim(state: ShardState, death: string | undefined): Candidacy {
    const waitMs = this.#waits.remoteWaitMs;
    const candidacy = this.#claim(state, death, this.#waits.remoteClaimAtMs(state, this.localTurn(state)));
    return { ...candidacy, rank: REMOTE_RANK + candidacy.rank, terms: { waitMs } };
  }

  #claim(state: ShardState, death: string | undefined, notBeforeMs: number): Candidacy {
    if (death === undefined) return this.#vacancy(state, 'no owner is known', notBeforeMs);
    return this.#succession(state, death, notBeforeMs);
  }

  #renewal(state: ShardState, dueAtMs: number): Candidacy | undefined {
    if (dueAtMs === Infinity) return undefined;
    const why = `a voter granted epoch ${String(state.highestGrantSeen)}, or the handover expired`;
    return { reason: 'renew', rank: 0, dueAtMs, inSync: true, why };
  }

  /** A released shard is claimed only by a copy that has reached the owner's final position (protocol §5). */
  #handover(state: ShardState): Candidacy | undefined {
    const { release, owner, copy } = state;
    if (release?.to !== this.#core.pod || release.epoch !== owner?.epoch) return undefined;
    if (!copy.synced || copy.epoch !== release.epoch || copy.sequence < release.sequence) return undefined;
    const why = `${owner.pod} released the shard`;
    return { reason: 'handover', rank: 0, dueAtMs: this.#core.nowMs, inSync: true, why };
  }

  #succession(state: ShardState, why: string, notBeforeMs: number): Candidacy {
    const { leaseAskedAtMs, orphanSinceMs, standbys, store } = state;
    const index = standbys.indexOf(this.#core.pod);
    const sinceMs = orphanSinceMs + this.#core.settings.failoverDelayMs;
    const rank = index + (this.#core.isLeaving ? LEAVING_RANK : 0);
    // The copy is judged at the owner's last probe, so that it does not age while the owner's silence is awaited.
    if (inSyncAt(this.#core, state, Math.min(orphanSinceMs, leaseAskedAtMs)))
      return {
        reason: 'dead',
        rank,
        dueAtMs: Math.max(sinceMs, notBeforeMs) + rank * RANK_STEP_MS,
        inSync: true,
        why,
      };
    if (store.size === 0 && index < 0) return this.#vacancy(state, why, notBeforeMs + AFTER_WAIT_MS.noCopy);
    const order = index < 0 ? this.#ringIndex(state.shard) : index;
    const firstAtMs = Math.max(sinceMs + STALE_COPY_MS, notBeforeMs + AFTER_WAIT_MS.staleCopy);
    const dueAtMs = firstAtMs + order * RANK_STEP_MS;
    return { reason: 'dead', rank: STALE_COPY_RANK + order, dueAtMs, inSync: false, why };
  }

  /** For first placement, and when no copy is left: the preferred pod claims first, the others 2 s later. */
  #vacancy(state: ShardState, why: string, notBeforeMs: number): Candidacy {
    const isPreferred = this.#currentPlaces().preferred.get(state.shard) === this.#core.pod;
    const order = this.#ringIndex(state.shard);
    // No voter grants anything for `suspectAfter` after its start, so the preferred pod's head start begins only then.
    const settledAtMs = this.#core.startedAtMs + this.#core.settings.suspectAfterMs;
    const sinceMs = Math.max(state.orphanSinceMs + VACANT_MS, settledAtMs, notBeforeMs);
    const rank = isPreferred ? NO_COPY_RANK : NO_COPY_RANK + 1 + order;
    const dueAtMs = isPreferred ? sinceMs : sinceMs + VACANT_MS + order * this.#vacancyStepMs;
    return { reason: 'vacant', rank, dueAtMs, inSync: false, why };
  }

  get #vacancyStepMs(): number {
    return this.#core.isLarge ? LARGE_VACANCY_STEP_MS : RANK_STEP_MS;
  }

  #ringIndex(shard: string): number {
    const { proxies, ringIndexes } = this.#currentPlaces();
    const index = ringIndexes.get(shard) ?? ringOrder(shard, proxies).indexOf(this.#core.pod);
    ringIndexes.set(shard, index);
    return index;
  }

  #currentPlaces(): Places {
    const { peers, placementVersion, pod, shards } = this.#core;
    if (this.#places?.placementVersion === placementVersion) return this.#places;
    const others = [...peers.values()].filter(({ role }) => role === 'proxy').map((peer) => peer.pod);
    const proxies = [...others, pod].sort();
    const placed = [...shards.values()].filter(({ placement }) => placement !== undefined);
    const preferred = placeShards(placed, proxies);
    const local = proxies.filter((each) => !this.#core.isRemote(each));
    this.#places = { placementVersion, proxies: local, preferred, ringIndexes: new Map() };
    return this.#places;
  }
}
