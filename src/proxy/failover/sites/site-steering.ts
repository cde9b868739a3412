import type { MeshReport } from '../../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import { isSound, type PodState } from '../../../schema/reports/pod-state.ts';
import type { AnnouncedSiteStatus } from '../../../policy/sites/site-status.ts';
import type { LiveConfig } from '../../base/live-config.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { Sites } from '../../base/sites.ts';
import type { Calls } from '../../calls/call-table.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { NewCallPlacement } from '../../cluster/placement.ts';
import { SHUTDOWN, type Drain, type NewDrain } from '../handover/drain.ts';
import type { Handovers, PlannedMove } from '../handover/handovers.ts';
import { hasOperator } from '../handover/has-operator.ts';
import type { Orders } from '../handover/orders.ts';
import { countSiteNeeds, type SiteDrain } from './site-drain.ts';
import type { SiteMoves } from './site-moves.ts';
import type { SiteStatuses } from './site-statuses.ts';

const ROUND_MS = 1_000;
/** A pod that fetches the copy of a shard is unready for a moment. It still counts as ready for this long, in ms. */
const STILL_READY_MS = 5_000;
/** How long a cordoned pod waits for its operator to bring another one, before its shards leave the site, in ms. */
const REPLACEMENT_MS = 15_000;

export interface SiteSteeringParts {
  readonly calls: Calls;
  readonly drain: SiteDrain;
  readonly handovers: Handovers;
  readonly live: LiveConfig;
  readonly mesh: MeshView;
  readonly monotonicMs: () => number;
  readonly moves: SiteMoves;
  readonly newDrain: NewDrain;
  readonly orders: Orders;
  readonly placement: NewCallPlacement;
  readonly runtime: Runtime;
  readonly sites: Sites;
  readonly siteStatuses: SiteStatuses;
  readonly touchReport: () => void;
}

/** What the steering of sites needs of the process around the pod. */
export interface SiteProcess {
  readonly readiness: {
    readonly cordon: string | undefined;
    siteDrain: string | undefined;
    isMeshSettled(report: MeshReport): boolean;
    verdict(report: MeshReport): { readonly state: PodState };
  };
  /** Whether an operator has told the pod to change nothing. */
  readonly isPaused: () => boolean;
}

/** Drains and fills sites, and returns shards and calls to their sites, with or without an operator (protocol §11). */
export class SiteSteering {
  readonly #parts: SiteSteeringParts;
  #process: SiteProcess | undefined;
  #isLeaving = false;
  #readyAtMs = -Infinity;
  #uncordonedAtMs = 0;
  #counts: Pick<AnnouncedSiteStatus, 'needs' | 'shards'> = { needs: [], shards: 0 };

  constructor(parts: SiteSteeringParts) {
    this.#parts = parts;
  }

  /** Does nothing in a cluster without sites. */
  start(process: SiteProcess): void {
    const { live, orders, sites } = this.#parts;
    if (!sites.exist) return;
    this.#process = process;
    this.#uncordonedAtMs = this.#parts.monotonicMs();
    const react = (): void => {
      this.#steer(process, false);
    };
    orders.listen(react);
    live.onChange(['sites'], () => {
      // The rest of an operator's state is applied first.
      this.#parts.runtime.wheel.set(0, react);
    });
    new RepeatedTask(this.#parts.runtime.wheel, ROUND_MS, () => {
      this.#count(process);
      this.#steer(process, true);
      return true;
    }).wake();
    this.#followDrain(process);
  }

  /**
   * Creates the drain of a pod that shuts down, which hands over the shards from now on. `withinSite` returns the moves
   * that the operator or the steering within the site has planned.
   */
  leave(withinSite: () => readonly PlannedMove[]): Drain {
    const { drain, handovers, mesh, moves, newDrain, sites, siteStatuses } = this.#parts;
    const process = this.#process;
    if (process === undefined) return newDrain(withinSite);
    this.#isLeaving = true;
    handovers.override([]);
    this.#steer(process, false);
    const stays = (pod: string): boolean => sites.isLocal(pod) && siteStatuses.of(pod)?.isLeaving === false;
    return newDrain(
      () => [...withinSite(), ...moves.planExit({ ...SHUTDOWN, isUrgent: true, mayLeaveSite: true })],
      () => (mesh.alivePods().some(stays) ? undefined : drain.remainder()),
    );
  }

  #count({ readiness }: SiteProcess): void {
    const { calls, mesh, sites } = this.#parts;
    const report = mesh.report();
    if (isSound(readiness.verdict(report).state) && readiness.isMeshSettled(report))
      this.#readyAtMs = this.#parts.monotonicMs();
    this.#counts = { needs: countSiteNeeds(calls.values(), sites), shards: mesh.ownedShards().length };
  }

  #steer(process: SiteProcess, isRound: boolean): void {
    const { drain, handovers, siteStatuses } = this.#parts;
    const nowMs = this.#parts.monotonicMs();
    const isCordoned = process.readiness.cordon !== undefined;
    if (!isCordoned) this.#uncordonedAtMs = nowMs;
    siteStatuses.look();
    this.#followDrain(process);
    siteStatuses.announce({
      ...this.#counts,
      isAskedToDrain: drain.request !== undefined,
      isLeaving: this.#isLeaving,
      isReady: nowMs - this.#readyAtMs < STILL_READY_MS,
      takesShards: !isCordoned && !this.#isLeaving && !drain.isDrained,
    });
    if (!this.#isLeaving) handovers.override(this.#plan(process, isRound));
  }

  #followDrain({ isPaused, readiness }: SiteProcess): void {
    const { drain, placement, touchReport } = this.#parts;
    if (!isPaused()) drain.readRequest();
    drain.decide();
    const { isDrained, request, to } = drain;
    const reason = isDrained ? `${request?.reason ?? ''}${to && `; its calls go to ${to}`}` : undefined;
    placement.drainsTo = isDrained ? to : undefined;
    if (reason === readiness.siteDrain) return;
    readiness.siteDrain = reason;
    touchReport();
    if (isDrained) this.#parts.runtime.log.info('site drained', { to, why: request?.reason });
    else
      this.#parts.runtime.log.info('site in service', {
        why: drain.status?.problem ?? 'the drain has ended',
      });
  }

  #plan({ isPaused, readiness: { cordon } }: SiteProcess, isRound: boolean): PlannedMove[] {
    const { drain, live, mesh, moves, sites } = this.#parts;
    if (isPaused()) return moves.planNothing();
    if (drain.isDrained) {
      const reason = `${sites.own} is drained: ${drain.request?.reason ?? ''}`;
      return moves.planExit({ cause: 'SiteDrained', reason, isUrgent: false, mayLeaveSite: true });
    }
    if (cordon === undefined) return moves.planReturns(isRound);
    const cordonedMs = this.#parts.monotonicMs() - this.#uncordonedAtMs;
    return moves.planExit({
      cause: 'PodCordoned',
      reason: `${mesh.pod} is cordoned: ${cordon}`,
      isUrgent: false,
      mayLeaveSite: !hasOperator(live.current) || cordonedMs >= REPLACEMENT_MS,
    });
  }
}
