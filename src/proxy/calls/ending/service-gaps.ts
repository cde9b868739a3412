import { BoundedMap } from '../../../common/bounded-map.ts';
import { hasStableContact } from '../../../dialog/addresses/hop.ts';
import { noteUnattended } from '../../../dialog/record/last-alive.ts';
import type { EditableLeg } from '../../../dialog/record/record.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Sites } from '../../base/sites.ts';
import type { LeavingPods } from '../../cluster/leaving-pods.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { SiteReach } from '../../cluster/reach/site-reach.ts';
import type { ServiceStates } from '../../cluster/service-states.ts';
import type { Flow } from '../../transport/flow.ts';

/** The next retransmission of a lost BYE comes within this time, in ms: T2 and a little more (RFC 3261 §17.1.2.2). */
const NEXT_COPY_MS = 4_500;
/** The first retransmission comes within this time, in ms: T1 and a little more. */
const FIRST_COPY_MS = 700;

/** A Service or load balancer may lead to a dead pod for this long, in ms. */
const DEAD_ENDPOINT_MS = 4_000;

/**
 * A pod that has been silent for this long can no longer have answered an INVITE, in ms. It stops taking calls some
 * seconds after it has lost its quorum, and an INVITE is retransmitted for 32 s more.
 */
const LONG_GONE_MS = 45_000;

/** The limit on the remembered deaths. Pods get new names, so most that have died never return. */
const MAX_DEATHS = 256;

/** A time in which a pod could not be reached, by the monotonic clock. */
interface Gap {
  readonly fromMs: number;
  /** A BYE that arrives before this time may first have been sent during the gap. */
  readonly untilMs: number;
}

export interface ServiceGapsParts {
  readonly config: ProxyConfig;
  readonly leaving: LeavingPods;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly siteReach: SiteReach;
  readonly runtime: Runtime;
  readonly sites: Sites;
  readonly serviceStates: ServiceStates;
}

/**
 * Remembers when pods were stalled, dead or isolated. A BYE may then be older than it seems, although its call has not
 * changed its owner.
 */
export class ServiceGaps {
  readonly #parts: ServiceGapsParts;
  readonly #startedMs: number;
  readonly #deathsMs = new BoundedMap<string, number>({ count: MAX_DEATHS });
  /** When each pod last fell silent, by the wall clock, also if it is back. */
  readonly #lastSilentMs = new BoundedMap<string, number>({ count: MAX_DEATHS });
  /** The last silence of each pod that is back. */
  readonly #returned = new Map<string, Gap>();
  #lastDeath: Gap | undefined;
  #isolation: Gap | undefined;
  #isolations = 0;
  #lastJoinMs = -Infinity;

  constructor(parts: ServiceGapsParts) {
    this.#parts = parts;
    this.#startedMs = parts.monotonicMs();
    parts.mesh.onDeath(this.#died.bind(this));
    parts.mesh.onAlive(this.#heard.bind(this));
  }

  /**
   * The endpoint of a leg hangs up. If the first transmission of its BYE may have reached no pod, or waited at another
   * one, notes on the leg since when the call may have been over. A stall of this pod only counts if it may have lost
   * messages: a BYE that has just waited in the socket is read with the backlog, and has the age of that backlog.
   */
  noteBye(leg: EditableLeg, { via }: Flow): void {
    const { lag, monotonicMs, wallMs } = this.#parts.runtime;
    const nowMs = monotonicMs();
    const stall = lag.lastOverflow;
    const gaps = [
      stall && gapOf(stall.fromMs, stall.untilMs),
      this.#isolation,
      via === undefined ? undefined : this.#returned.get(via),
      hasStableContact(leg) ? this.#lastDeath : undefined,
    ];
    let fromMs = Infinity;
    for (const gap of gaps) if (gap && nowMs < gap.untilMs) fromMs = Math.min(fromMs, gap.fromMs);
    if (fromMs < Infinity) noteUnattended(leg, Math.floor(wallMs() - (nowMs - fromMs)));
  }

  /**
   * Whether another pod has been out of reach since this time of the wall clock, which includes a pod that has just
   * started. With `invitedMs`, a silent pod only counts if it could have answered an INVITE of that time.
   */
  wasPodSilent(sinceMs: number, invitedMs = -Infinity): boolean {
    const { mesh, siteReach, serviceStates } = this.#parts;
    // The responses of a pod with a broken path may not have arrived.
    if (serviceStates.isAnyOut) return true;
    if (this.#lastJoinMs > sinceMs || siteReach.hasOutage) return true;
    return mesh.silentPods().some((pod) => !this.#wasLongGone(pod, invitedMs));
  }

  /** When a pod last fell silent without notice, by the wall clock; undefined if this pod has not seen that. */
  lastSilenceOf(pod: string): number | undefined {
    return this.#lastSilentMs.get(pod);
  }

  /** Whether the cluster has another proxy, running or not. */
  hasOtherPod(): boolean {
    return this.#parts.mesh.report().members.some(({ role }) => role === 'proxy');
  }

  /**
   * Whether a pod had long been without a quorum at this time of the wall clock, and so took no call. With sites, this
   * is never assumed, since a pod of a site can go on alone.
   */
  #wasLongGone(pod: string, atMs: number): boolean {
    const { mesh, monotonicMs, runtime, sites } = this.#parts;
    const silentFromMs = this.#deathsMs.get(pod) ?? (mesh.wasAlive(pod) ? Infinity : this.#startedMs);
    const silentForMs = monotonicMs() - silentFromMs - (runtime.wallMs() - atMs);
    if (sites.exist || mesh.isAlive(pod) || silentForMs < LONG_GONE_MS) return false;
    // The pod must also have lost its shards, since it keeps them if the other pods still hear it.
    const { majorityAlive, shards } = mesh.report();
    return majorityAlive && shards.every(({ owner }) => owner?.pod !== pod);
  }

  #died(pod: string): void {
    const { config, leaving, monotonicMs, runtime } = this.#parts;
    if (leaving.has(pod)) return;
    const fromMs = monotonicMs() - config.failover.suspectAfterMs;
    this.#deathsMs.set(pod, fromMs);
    this.#lastSilentMs.set(pod, Math.floor(runtime.wallMs() - config.failover.suspectAfterMs));
    this.#lastDeath = { fromMs, untilMs: monotonicMs() + DEAD_ENDPOINT_MS + NEXT_COPY_MS };
  }

  #heard(): void {
    const { mesh, monotonicMs } = this.#parts;
    const nowMs = monotonicMs();
    this.#lastJoinMs = this.#parts.runtime.wallMs();
    for (const [pod, { untilMs }] of this.#returned) if (untilMs < nowMs) this.#returned.delete(pod);
    for (const pod of mesh.alivePods()) {
      const fromMs = this.#deathsMs.get(pod);
      if (fromMs === undefined) continue;
      const gap = gapOf(fromMs, nowMs);
      this.#deathsMs.delete(pod);
      this.#returned.set(pod, gap);
      if (mesh.isolations > this.#isolations) this.#isolation = gap;
    }
    this.#isolations = mesh.isolations;
  }
}

/**
 * The gap of an outage. The pauses between retransmissions double, so each is T1 longer than the age of the request,
 * and a BYE that was first sent in the outage is repeated within its length and T1.
 */
function gapOf(fromMs: number, endMs: number): Gap {
  return { fromMs, untilMs: endMs + Math.min(NEXT_COPY_MS, endMs - fromMs + FIRST_COPY_MS) };
}
