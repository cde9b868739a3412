import {
  parseOrderedCallMove,
  type CallMoveReport,
  type OrderedCallMove,
} from '../../../schema/reports/call-move.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import type { RequestedMoves } from '../call-moves/requested-moves.ts';
import type { Orders } from '../handover/orders.ts';
import type { PodStatuses } from '../rebalance/pod-statuses.ts';
import type { SteadyPods } from '../rebalance/steady-pods.ts';

export interface CallMoveOrderParts {
  readonly mesh: MeshView;
  readonly orders: Orders;
  readonly requestedMoves: RequestedMoves;
  readonly statuses: PodStatuses;
  readonly steadyPods: SteadyPods;
}

/** Carries out the order to move calls, and ends it when no pod has any left to move. */
export class CallMoveOrder {
  readonly #parts: CallMoveOrderParts;
  #applied: string | undefined;
  #move: OrderedCallMove | undefined;
  #lastReport: CallMoveReport | undefined;

  constructor(parts: CallMoveOrderParts) {
    this.#parts = parts;
  }

  /** The move that has not ended yet. */
  get underWay(): OrderedCallMove | undefined {
    return this.#move?.ended === undefined ? this.#move : undefined;
  }

  /** The progress of the last move on this pod. */
  get report(): CallMoveReport | undefined {
    return this.#parts.requestedMoves.report(false) ?? this.#lastReport;
  }

  /** Follows the order in force. */
  apply(): void {
    const { orders, requestedMoves } = this.#parts;
    const value = orders.valueOf('moveCalls', '');
    if (value === this.#applied) return;
    this.#applied = value;
    this.#lastReport = this.report;
    const parsed = parseOrderedCallMove(value ?? '');
    this.#move = parsed.ok ? parsed.value : undefined;
    requestedMoves.replace(this.underWay);
  }

  /** The id of the move under way if this pod has nothing left to do for it; otherwise ''. */
  doneId(): string {
    const { requestedMoves, steadyPods } = this.#parts;
    const report = requestedMoves.report(true);
    return report?.waiting === 0 && steadyPods.areShardsAtRest ? report.id : '';
  }

  endIfDone(): void {
    const { mesh, orders, statuses } = this.#parts;
    const move = this.underWay;
    const order = orders.find('moveCalls', '');
    if (move === undefined || order === undefined) return;
    if (![mesh.pod, ...mesh.alivePods()].every((pod) => statuses.of(pod)?.doneMove === move.id)) return;
    // Takes the lowest version that replaces the order, so that it cannot also replace the order for the next move.
    const version = order.version + 1;
    orders.merge([{ ...order, value: JSON.stringify({ ...move, ended: 'Finished' }), version }]);
    // A client that sees the end at this pod may order the next move at another pod at once, so all pods are told now.
    statuses.spreadOrders();
  }
}
