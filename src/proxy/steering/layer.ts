import type { PlannedMove } from '../takeover/handovers.ts';
import type { TakeoverLayer } from '../takeover/layer.ts';
import { CallMoveOrder } from './call-move-order.ts';
import { HangUps } from './hang-ups.ts';
import { hasOperator } from './has-operator.ts';
import { MoveList } from './move-list.ts';
import { OrderChecks } from './order-checks.ts';
import { OrderDesk } from './order-desk.ts';
import { Orders } from './orders.ts';
import { ShardMoves } from './shard-moves.ts';
import { SiteDrain } from './site-drain.ts';
import { SiteMoves } from './site-moves.ts';
import { poolOfSite, SiteStandings } from './site-standings.ts';
import { SiteSteering, type SiteProcess } from './site-steering.ts';
import { Standings } from './standings.ts';
import { Steadiness } from './steadiness.ts';
import { Steering, type SteeredProcess } from './steering.ts';

/** What takes the place of the operator in static mode: cordons, requested moves and rebalancing. In both modes, the moves between sites. */
export interface SteeringLayer extends TakeoverLayer {
  readonly callMove: CallMoveOrder;
  readonly desk: OrderDesk;
  readonly hangUps: HangUps;
  readonly orders: Orders;
  readonly siteDrain: SiteDrain;
  /** Without an operator, a proxy follows orders and evens out the shards with the other proxies. It always steers between sites. */
  startSteering(process: SteeredProcess & SiteProcess): Promise<void>;
  /** Resolves when a pod that shuts down has handed over its calls. `planned` returns the moves of its operator, if it has one. */
  leave(planned: (() => readonly PlannedMove[]) | undefined): Promise<void>;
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
  const pool = poolOfSite(below, siteStandings);
  const steadiness = new Steadiness({ ...below, orders, pool }, monotonicMs);
  const parts = { ...below, list, orders, pool, siteDrain, siteStandings, standings, steadiness };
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
  return {
    ...below,
    callMove,
    desk,
    hangUps: new HangUps(below),
    orders,
    siteDrain,
    startSteering: async (process) => {
      if (!hasOperator(config)) await steering.start(process);
      siteLoop.start(process);
    },
    leave: async (planned) => {
      await siteLoop.leave(planned ?? steering.leave()).run();
      await steering.saved;
    },
  };
}

/** Builds what moves shards and calls between sites. */
function buildSiteSteering(
  below: TakeoverLayer,
  list: MoveList,
  orders: Orders,
): { siteDrain: SiteDrain; siteLoop: SiteSteering; siteStandings: SiteStandings } {
  const { inbox, runtime, ways } = below;
  const standings = new SiteStandings(below);
  const parts = { ...below, list, orders, standings };
  const drain = new SiteDrain(parts);
  const moves = new SiteMoves({ ...parts, drain });
  ways.followDrains((site) => standings.isDrained(site));
  inbox.on('siteStanding', (from, standing) => {
    standings.learn(from, standing);
  });
  const siteLoop = new SiteSteering(runtime, { ...parts, drain, moves });
  return { siteDrain: drain, siteLoop, siteStandings: standings };
}
