import { mayDrain } from '../../../policy/leaving/may-leave.ts';
import type { VoterStore } from '../../../mesh/node/voter-store.ts';
import type { MeshReport } from '../../../mesh/protocol/index.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { Order } from '../../../schema/reports/orders.ts';
import type { Runtime } from '../../base/runtime.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { NewCallPlacement } from '../../cluster/placement.ts';
import { SHUTDOWN } from '../handover/drain.ts';
import type { Handovers, PlannedMove } from '../handover/handovers.ts';
import type { MoveBrake } from '../brake/move-brake.ts';
import type { TakeoverHistory } from '../takeover/takeover-progress.ts';
import type { CallMoveOrder } from './call-move-order.ts';
import { OrderFile } from './order-file.ts';
import type { Orders } from '../handover/orders.ts';
import type { OwnDeparture } from './own-departure.ts';
import type { ShardMoves } from '../rebalance/shard-moves.ts';
import type { PodStatuses } from '../rebalance/pod-statuses.ts';
import type { SteadyPods } from '../rebalance/steady-pods.ts';

const ROUND_MS = 1_000;
/** After this time, calls that are still being re-homed do not delay a rebalance any more, in ms. */
const REHOMING_LIMIT_MS = 60_000;

export interface SteeringParts {
  readonly brake: MoveBrake;
  readonly callMove: CallMoveOrder;
  readonly departure: OwnDeparture;
  readonly handovers: Handovers;
  readonly history: TakeoverHistory;
  readonly mesh: MeshView;
  readonly moves: ShardMoves;
  readonly orders: Orders;
  readonly placement: NewCallPlacement;
  readonly runtime: Runtime;
  readonly statuses: PodStatuses;
  readonly steadyPods: SteadyPods;
}

/** What steering needs of the process around the pod. */
export interface SteeredProcess {
  readonly readiness: { cordon: string | undefined; isMeshSettled(report: MeshReport): boolean };
  readonly reports: { unreadyReason(): string };
  /** Where the orders are kept. */
  readonly store: VoterStore;
}

/** Does for this pod what an operator would do: carries out cordons and moves, and evens out the shards. */
export class Steering {
  readonly #parts: SteeringParts;
  #file: OrderFile | undefined;
  #isLeaving = false;

  constructor(parts: SteeringParts) {
    this.#parts = parts;
  }

  /** Resolves when the orders are on disk: to '', or to why they are not. */
  get saved(): Promise<string> {
    return this.#file?.written ?? Promise.resolve('');
  }

  /** Loads the orders from disk and starts the rounds. Resolves when the stored orders are in force. */
  async start(process: SteeredProcess): Promise<void> {
    const { log, wheel } = this.#parts.runtime;
    const { orders } = this.#parts;
    const file = new OrderFile(process.store, log);
    this.#file = file;
    orders.merge(await file.read());
    // A cordon outlasts a restart, although no other pod is heard yet.
    this.#apply(process, []);
    this.#parts.departure.isReady = () => process.reports.unreadyReason() === '';
    orders.listen((changed) => {
      file.save(orders.all);
      this.#apply(process, changed);
    });
    new RepeatedTask(wheel, ROUND_MS, () => {
      this.#round(process);
      return true;
    }).wake();
  }

  /** Leaves all further handovers to the drain, as the pod shuts down. Returns a function that plans their receivers. */
  leave(): () => readonly PlannedMove[] {
    this.#isLeaving = true;
    return () => this.#parts.moves.planExit(SHUTDOWN);
  }

  #apply(process: SteeredProcess, changed: readonly Order[]): void {
    const { callMove, mesh, moves, orders } = this.#parts;
    this.#parts.brake.forced.byOrder = orders.valueOf('force', mesh.pod) !== undefined;
    for (const { kind, name } of changed) if (kind === 'move') moves.asked(name);
    callMove.apply();
    this.#planHandovers(this.#followCordon(process));
  }

  /**
   * Applies this pod's cordon order, and returns the cordon's reason if it is in force. A cordon begins only once this
   * pod may leave.
   */
  #followCordon({ readiness }: SteeredProcess): string | undefined {
    const { brake, departure, mesh, orders, runtime } = this.#parts;
    const ordered = orders.valueOf('cordon', mesh.pod);
    const isDue = ordered !== undefined && readiness.cordon === undefined;
    const verdict = ordered === undefined ? 'yes' : departure.ask('cordon', brake.forced.byOrder, !isDue);
    departure.cordonWait = verdict === 'yes' || verdict.reason === 'CallsMoving' ? undefined : verdict;
    const cordon = mayDrain(verdict) ? ordered : undefined;
    if (isDue && cordon !== undefined) runtime.log.info('pod cordoned', { why: cordon });
    if (cordon === undefined && readiness.cordon !== undefined) runtime.log.info('pod uncordoned');
    readiness.cordon = cordon;
    return cordon;
  }

  #round(process: SteeredProcess): void {
    const { callMove, moves, orders, statuses } = this.#parts;
    const { readiness, reports } = process;
    this.#planHandovers(this.#followCordon(process));
    const isReady = reports.unreadyReason() === '';
    callMove.endIfDone();
    const isIdle = moves.mayRebalance && !this.#isRehoming();
    statuses.announce({
      orders: orders.digest,
      mayRebalance: isIdle && isReady && readiness.isMeshSettled(this.#parts.mesh.report()),
      doneMove: callMove.doneId(),
      ...(!isReady && { isUnready: true }),
    });
  }

  #planHandovers(cordon: string | undefined): void {
    const { handovers, mesh, moves, placement, steadyPods } = this.#parts;
    steadyPods.look();
    if (this.#isLeaving) return;
    placement.isCordoned = cordon !== undefined;
    handovers.plan(
      cordon === undefined
        ? moves.planShares()
        : moves.planExit({ cause: 'PodCordoned', reason: `${mesh.pod} is cordoned: ${cordon}` }),
    );
  }

  #isRehoming(): boolean {
    const sinceMs = this.#parts.runtime.wallMs() + this.#parts.runtime.clock.offsetMs() - REHOMING_LIMIT_MS;
    const takeovers = this.#parts.history.reports();
    return takeovers.some(({ durationMs, startedAtMs }) => durationMs === undefined && startedAtMs > sinceMs);
  }
}
