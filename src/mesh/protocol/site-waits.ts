import type { MeshCore } from './core.ts';
import type { Evidence } from './evidence.ts';
import type { Roster } from './roster.ts';
import type { ShardState } from './shard-state.ts';

/**
 * The probe intervals that are added to `takeoverAfter`, because the gaps between probes before and after an outage make
 * it seem longer than it was.
 */
const MARGIN_INTERVALS = 3;

export interface SiteWaitsParts {
  core: MeshCore;
  evidence: Evidence;
  roster: Roster;
}

/** The pods that may claim a shard before those of other sites. */
export interface LocalTurn {
  site: string;
  /** How long the slowest pod of that site may take to claim, from when it misses the owner. */
  lengthMs: number;
}

/** What claims wait for in a cluster with sites, so that an outage of the WAN and its end move nothing (protocol §11). */
export class SiteWaits {
  readonly #core: MeshCore;
  readonly #evidence: Evidence;
  readonly #roster: Roster;
  #majoritySinceMs = Infinity;

  constructor({ core, evidence, roster }: SiteWaitsParts) {
    this.#core = core;
    this.#evidence = evidence;
    this.#roster = roster;
  }

  /** How long an owner in another site must have been missed. */
  get remoteWaitMs(): number {
    const { probeIntervalMs, takeoverAfterMs } = this.#core.settings;
    return Math.ceil(takeoverAfterMs + MARGIN_INTERVALS * probeIntervalMs);
  }

  /**
   * Since when this process has heard a majority of the voters; Infinity if it does not, and -Infinity without sites. To be called in
   * each run, so that no gap is missed.
   */
  watchMajority(): number {
    if (this.#core.site === '') return -Infinity;
    const isHeard = this.#evidence.hearsMajority(this.#roster);
    this.#majoritySinceMs = isHeard ? Math.min(this.#majoritySinceMs, this.#core.nowMs) : Infinity;
    return this.#majoritySinceMs;
  }

  /** The earliest claim within a site. After an outage, the voters must first get to hear the owner again. */
  localClaimAtMs(): number {
    return this.watchMajority() + this.#core.settings.suspectAfterMs;
  }

  /** The earliest claim to a shard of another site. A pod that was partitioned has missed everyone, so that time does not count. */
  remoteClaimAtMs(state: ShardState, turn: LocalTurn): number {
    const sinceMs = Math.max(this.#missedSinceMs(state), this.watchMajority());
    return this.#afterTurn(state, sinceMs + this.remoteWaitMs, turn);
  }

  /** The earliest grant to a pod of another site than the owner; Infinity while the owner is alive. */
  remoteGrantAtMs(state: ShardState, waitMs: number, turn: LocalTurn): number {
    return this.#afterTurn(state, this.#missedSinceMs(state) + waitMs, turn);
  }

  /** `missedAtMs`, or the end of the turn of the owner's site if that is later. */
  #afterTurn({ orphanSinceMs }: ShardState, missedAtMs: number, { lengthMs, site }: LocalTurn): number {
    const arrivals = this.arrivalsIn(site);
    if (arrivals.length === 0) return missedAtMs;
    // The turn begins only when a majority is heard again, since the owner's site may have lacked one, too.
    const majorityMs = this.watchMajority();
    const firstTurnMs = majorityMs === Infinity ? orphanSinceMs : Math.max(orphanSinceMs, majorityMs);
    // A pod that keeps restarting must not put the others off for ever.
    const lastTurnMs = Math.max(missedAtMs, firstTurnMs + lengthMs);
    return Math.max(missedAtMs, Math.min(Math.max(firstTurnMs, ...arrivals), lastTurnMs) + lengthMs);
  }

  /** When the owner was last heard, or else when it was found dead. */
  #missedSinceMs({ orphanSinceMs, owner }: ShardState): number {
    const { awakeMs, peers, settings } = this.#core;
    const heardAtAwakeMs = peers.get(owner?.pod ?? '')?.heardAtAwakeMs ?? awakeMs;
    const isSilent = awakeMs - heardAtAwakeMs >= settings.suspectAfterMs;
    return orphanSinceMs - (isSilent ? settings.suspectAfterMs : 0);
  }

  /** When each living proxy of a site appeared. */
  arrivalsIn(site: string): number[] {
    if (site === '') return [];
    const { nowMs, peers, role, startedAtMs } = this.#core;
    const arrivals = [...peers.values()]
      .filter((peer) => peer.site === site && peer.role === 'proxy' && this.#evidence.alive(peer.pod))
      .map((peer) => (peer.reportedAlive ? Math.max(peer.reportedAtMs, peer.bootSinceMs) : nowMs));
    return role === 'proxy' && site === this.#core.site ? [...arrivals, startedAtMs] : arrivals;
  }
}
