import { findOpen } from '../../../dialog/record/open-request.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import { RepeatedTask } from '../../../runtime/repeated-task.ts';
import type { TimingWheel } from '../../../runtime/timing-wheel.ts';
import type { Call } from '../../calls/call.ts';
import type { MeshView } from '../../cluster/mesh-view.ts';
import { keyOf, type Reconnections } from '../../cluster/flows/reconnections.ts';
import type { RouteTable } from '../../routing/routes/routes.ts';
import type { ServerHandle } from '../../transactions/handles.ts';
import type { Transactions } from '../../transactions/transactions.ts';
import { flowTo, legAt } from '../../transport/flow.ts';

const CHECK_INTERVAL_MS = 250;

export interface ReconnectedCallersParts {
  readonly mesh: MeshView;
  readonly reconnections: Reconnections;
  readonly routes: RouteTable;
  readonly transactions: Transactions;
  readonly wheel: TimingWheel;
}

/** Gives a phone the responses to its INVITE after it has registered again over another flow. */
export class ReconnectedCallers {
  readonly #parts: ReconnectedCallersParts;

  constructor(parts: ReconnectedCallersParts) {
    this.#parts = parts;
  }

  /** Follows the endpoint of leg `from`, if it may be a phone, until it has acknowledged the final response to this INVITE. */
  watch(call: Call, from: LegIndex, { flow, key, request, tx }: ServerHandle): void {
    const { mesh, reconnections, routes, transactions, wheel } = this.#parts;
    if (!routes.takesRegister(flow.listener) || request.vias.length > 1) return;
    const { connectedTo, peer, transport } = legAt(flow, mesh.pod);
    // A copy of the leg is used, since the call's own leg follows the phone at other times.
    const leg = { ...call.record.legs[from], connectedTo, peer, transport };
    let lastFlow = keyOf(flowTo(leg));
    const follow = (): boolean => {
      const response =
        tx.state === 'accepted'
          ? (findOpen(call.record, from, 'INVITE', request.cseq)?.answer ?? '')
          : tx.response;
      if (response === '' || tx.state === 'confirmed' || !transactions.hasServer(key)) return false;
      if (reconnections.follow(leg) && keyOf(flowTo(leg)) !== lastFlow) {
        lastFlow = keyOf(flowTo(leg));
        transactions.respondAlong(key, flowTo(leg), response);
      }
      return true;
    };
    new RepeatedTask(wheel, CHECK_INTERVAL_MS, follow).wake();
  }
}
