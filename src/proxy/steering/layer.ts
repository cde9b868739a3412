import type { TakeoverLayer } from '../takeover/layer.ts';
import { BoundCalls } from './bound-calls.ts';
import { CallMoveOrder } from './call-move-order.ts';
import { hasOperator } from './has-operator.ts';
import { MoveList } from './move-list.ts';
import { OrderChecks } from './order-checks.ts';
import { OrderDesk } from './order-desk.ts';
import { Orders } from './orders.ts';
import { ShardMoves } from './shard-moves.ts';
import { SiteDrain } from './site-drain.ts';
import { SiteMoves } from './site-moves.ts';
import { SiteStandings } from './site-standings.ts';
import { SiteSteering } from './site-steering.ts';
import { Standings } from './standings.ts';
import { Steadiness } from './steadiness.ts';
import { SteadyPods } from './steady-pods.ts';
import { Steering } from './steering.ts';

/** What takes the place of the operator in static mode: cordons, requested moves and rebalancing. In both modes, the moves between sites. */
export interface SteeringLayer extends TakeoverLayer {
  readonly callMove: CallMoveOrder;
  readonly desk: OrderDesk;
  /** Does nothing until it is started. */
  readonly steering: Steering;
  readonly orders: Orders;
  readonly siteDrain: SiteDrain;
  /** Does nothing until it is started. */
  readonly siteLoop: SiteSteering;
}

export function newSteeringLayer(below: TakeoverLayer): SteeringLayer {
  const { config, inbox, mesh, monotonicMs, runtime, servers } = below;
  const orders = new Orders();
  orders.listen(() => {
    servers.setCordoned(orders.inForce.flatMap(({ kind, name }) => (kind === 'cordon' ? [name] : [])));
  });
  const standings = new Standings({ ...below, orders }, monotonicMs);
  const list = new MoveList(mesh, monotonicMs);
  const { siteDrain, siteLoop, siteStandings } = buildSiteSteering(below, list, orders);
  const steadiness = new Steadiness({ ...below, orders, siteStandings }, monotonicMs);
  const parts = { ...below, list, orders, siteDrain, siteStandings, standings, steadiness };
  const callMove = new CallMoveOrder(parts);
  const steering = new Steering(runtime, { ...parts, callMove, moves: new ShardMoves(parts, monotonicMs) });
  const desk = new OrderDesk(runtime, { ...parts, callMove, checks: new OrderChecks(parts), steering });
  inbox.on('standing', (from, standing) => {
    standings.learn(from, standing);
  });
  inbox.on('orders', (_from, message) => {
    // Under an operator, no pod may give orders to another (decision 0014).
    if (!hasOperator(config)) orders.merge(message.orders);
  });
  return { ...below, callMove, desk, orders, siteDrain, siteLoop, steering };
}

/** Builds what moves shards and calls between sites. */
function buildSiteSteering(
  below: TakeoverLayer,
  list: MoveList,
  orders: Orders,
): { siteDrain: SiteDrain; siteLoop: SiteSteering; siteStandings: SiteStandings } {
  const { inbox, monotonicMs, runtime, ways } = below;
  const standings = new SiteStandings(below);
  const steady = new SteadyPods({ ...below, standings }, monotonicMs);
  const parts = { ...below, list, orders, standings, steady };
  const drain = new SiteDrain(parts);
  const moves = new SiteMoves({ ...parts, bound: new BoundCalls(parts), drain }, monotonicMs);
  ways.followDrains((site) => standings.isDrained(site));
  inbox.on('siteStanding', (from, standing) => {
    standings.learn(from, standing);
  });
  const siteLoop = new SiteSteering(runtime, { ...parts, drain, moves });
  return { siteDrain: drain, siteLoop, siteStandings: standings };
}
