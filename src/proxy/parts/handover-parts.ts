import { LeavingPods } from '../cluster/peers.ts';
import { CallMoves } from '../takeover/call-moves.ts';
import { Handovers } from '../takeover/handovers.ts';
import { OwnerChanges } from '../takeover/owner-changes.ts';
import { PendingLegs } from '../takeover/pending-legs.ts';
import { RequestedMoves } from '../takeover/requested-moves.ts';
import { RingingTakeover } from '../takeover/ringing-takeover.ts';
import { TakeoverHistory } from '../takeover/takeover-progress.ts';
import type { CallParts } from './call-parts.ts';
import type { PodBase } from './pod-base.ts';
import type { RoutingParts } from './routing-parts.ts';
import type { TransportParts } from './transport-parts.ts';

/** What moves shards between pods. */
export interface HandoverParts {
  callMoves: CallMoves;
  handovers: Handovers;
  history: TakeoverHistory;
  leaving: LeavingPods;
  owners: OwnerChanges;
  pendingLegs: PendingLegs;
  requestedMoves: RequestedMoves;
}

/** Builds the parts that hand over and take over shards and single calls. */
export function newHandoverParts(
  { mesh, runtime, touchReport }: PodBase,
  { addresses, transactions }: TransportParts,
  { table, ...calls }: CallParts,
  { dispatcher, routes, shards }: RoutingParts,
): HandoverParts {
  const leaving = new LeavingPods(runtime.monotonicMs);
  const history = new TakeoverHistory(touchReport);
  const shared = { ...calls, addresses, calls: table, mesh };
  const ringingTakeover = new RingingTakeover(runtime, { ...shared, dispatcher, transactions });
  const owners = new OwnerChanges(runtime, { ...shared, history, ringingTakeover, routes });
  calls.moved.received = (copy): void => {
    owners.received(copy);
  };
  const callMoves = new CallMoves({ ...shared, shards });
  return {
    callMoves,
    pendingLegs: new PendingLegs({ ...shared, shards }),
    requestedMoves: new RequestedMoves(runtime, { ...shared, callMoves }),
    handovers: new Handovers(runtime, { ...shared, leaving, changed: touchReport }),
    history,
    leaving,
    owners,
  };
}
