import type { Core } from '../../calls/core.ts';
import type { ReplacementServices } from '../server-replacement/services.ts';
import type { PlannedMove } from '../handover/handovers.ts';
import type { FailoverServices } from '../services.ts';
import { CallMoveOrder } from './call-move-order.ts';
import { HangUps } from './hang-ups.ts';
import { hasOperator } from '../handover/has-operator.ts';
import { MoveList } from '../handover/move-list.ts';
import { OrderChecks } from './order-checks.ts';
import { OrderDesk } from './order-desk.ts';
import { Orders } from '../handover/orders.ts';
import { OwnDeparture } from './own-departure.ts';
import { PodFaults } from '../step-back/pod-faults.ts';
import { QuietListeners } from '../step-back/quiet-listeners.ts';
import { Resignation } from '../step-back/resignation.ts';
import { ShardMoves } from '../rebalance/shard-moves.ts';
import { SiteDrain } from '../sites/site-drain.ts';
import { SiteMoves } from '../sites/site-moves.ts';
import { SiteStatuses } from '../sites/site-statuses.ts';
import { SiteSteering, type SiteProcess } from '../sites/site-steering.ts';
import { PodStatuses } from '../rebalance/pod-statuses.ts';
import { SteadyPods } from '../rebalance/steady-pods.ts';
import { Steering, type SteeredProcess } from './steering.ts';
import { StepBack } from '../step-back/step-back.ts';
import { RelayBoundCalls } from '../step-back/relay-bound-calls.ts';

/** What takes the place of the operator in static mode: cordons, requested moves and rebalancing. In both modes, the moves between sites. */
export interface OrderServices {
  readonly callMove: CallMoveOrder;
  readonly departure: OwnDeparture;
  readonly desk: OrderDesk;
  readonly hangUps: HangUps;
  /** Resolves when a pod that shuts down has handed over its calls. `planned` returns the moves of its operator, if it has one. */
  leave(planned: (() => readonly PlannedMove[]) | undefined): Promise<void>;
  readonly orders: Orders;
  readonly siteDrain: SiteDrain;
  /**
   * Starts the steering loops. Without an operator, a proxy follows orders and evens out the shards with the other
   * proxies. The steering between sites runs in both modes.
   */
  startSteering(process: SteeredProcess & SiteProcess): Promise<void>;
}

type Given = Core & ReplacementServices & FailoverServices;

export function buildOrders(given: Given): OrderServices {
  const { config, inbox, mesh, monotonicMs, relays, servers, siteReach } = given;
  const orders = new Orders();
  orders.listen(() => {
    const cordoned = orders.inForce.flatMap(({ kind, name }) => (kind === 'cordon' ? [name] : []));
    servers.setCordoned(cordoned);
    relays.standing.setCordoned(cordoned);
  });
  const siteStatuses = new SiteStatuses(given);
  const base = { ...given, list: new MoveList(mesh, monotonicMs), orders, siteStatuses };
  const siteDrain = new SiteDrain(base);
  const statuses = new PodStatuses(base);
  const parts = { ...base, drain: siteDrain, statuses, steadyPods: new SteadyPods(base) };
  const siteLoop = new SiteSteering({ ...parts, moves: new SiteMoves(parts) });
  const callMove = new CallMoveOrder(parts);
  const departure = new OwnDeparture(parts);
  const steered = { ...parts, callMove, departure, moves: new ShardMoves(parts) };
  const steering = new Steering(steered);
  const desk = new OrderDesk({ ...steered, checks: new OrderChecks(parts), steering });
  const faults = new PodFaults({ ...base, quiet: new QuietListeners(base) });
  new StepBack({ ...base, faults }).start();
  new RelayBoundCalls(base).start();
  new Resignation(base).start();
  siteReach.followDrains((site) => siteStatuses.isDrained(site));
  inbox.on('orders', (_from, message) => {
    // Under an operator, no pod may give orders to another (decision 0014).
    if (!hasOperator(config)) orders.merge(message.orders);
  });
  return {
    callMove,
    departure,
    desk,
    hangUps: new HangUps(given),
    orders,
    siteDrain,
    startSteering: async (process) => {
      given.scarceTargets.start();
      if (!hasOperator(config)) await steering.start(process);
      siteLoop.start(process);
    },
    leave: async (planned) => {
      await siteLoop.leave(planned ?? steering.leave()).run();
      await steering.saved;
    },
  };
}
