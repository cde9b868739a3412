import { CallLimits } from '../admission/call-limits.ts';
import { CallSources } from '../admission/call-sources.ts';
import { FloodGuard } from '../admission/flood-guard.ts';
import { LimitedCalls } from '../admission/limited-calls.ts';
import { TransactionLimits } from '../admission/transaction-limits.ts';
import { TrustBoundary } from '../admission/trust-boundary.ts';
import { LimitReports } from '../base/limit-reports.ts';
import { NewCallPlacement, NO_GROUP, ShardTable } from '../cluster/placement.ts';
import { Dispatcher } from '../inbound/dispatcher.ts';
import { ForwardedRequests } from '../inbound/forwarded-requests.ts';
import { Forwarder } from '../inbound/forwarder.ts';
import { HeldRequests } from '../inbound/held-requests.ts';
import { RequestLocator } from '../inbound/locate-request.ts';
import { MisroutedResponses } from '../inbound/misrouted-responses.ts';
import { FlowProbes } from '../phones/flow-probes.ts';
import { Phones } from '../phones/phones.ts';
import { Refreshes } from '../phones/refreshes.ts';
import { NewRequests } from '../proxying/new-requests.ts';
import { Destinations } from '../routes/destinations.ts';
import { RouteTable } from '../routes/routes.ts';
import { TargetRegistrations } from '../routes/target-registrations.ts';
import { Targets } from '../routes/targets.ts';
import type { CallParts } from './call-parts.ts';
import type { PodBase } from './pod-base.ts';
import type { TransportParts } from './transport-parts.ts';

/** What decides whom a message belongs to, and acts on it. */
export interface RoutingParts {
  dispatcher: Dispatcher;
  forwarded: ForwardedRequests;
  held: HeldRequests;
  phones: Phones;
  placement: NewCallPlacement;
  refreshes: Refreshes;
  routes: RouteTable;
  shards: ShardTable;
  sources: CallSources;
  limitedCalls: LimitedCalls;
  targetRegistrations: TargetRegistrations;
  targets: Targets;
}

/** Builds the dispatcher and the tables that it decides by. */
export function newRoutingParts(
  { config, mesh, runtime, tokens, touchReport, transports }: PodBase,
  transport: TransportParts,
  { table, ...calls }: CallParts,
): RoutingParts {
  const { heldMessages } = config.limits;
  const held = new HeldRequests(heldMessages, (reason) => {
    runtime.metrics.drops.inc({ reason });
  });
  const forwarded = new ForwardedRequests(heldMessages);
  const shards = new ShardTable(
    config.shards.map((shard) => ({ shard, group: config.shardGroups[shard] ?? NO_GROUP })),
  );
  const placement = new NewCallPlacement(shards, mesh, runtime.monotonicMs);
  const routes = new RouteTable(config);
  const sources = new CallSources(config.listeners, transport.targetHosts);
  sources.replace(config.targets);
  const limitedCalls = new LimitedCalls(runtime, { ...transport, calls: table, mesh });
  table.added = () => {
    limitedCalls.changed();
    calls.timers.wake();
  };
  limitedCalls.replace(config);
  const targets = new Targets(runtime, transport);
  const connections = transports;
  const shared = { ...transport, ...calls, calls: table, config, connections, forwarded, held, mesh, tokens };
  const refreshes = new Refreshes(runtime, shared);
  const phones = new Phones(runtime, { ...shared, shards });
  const located = { phones, placement, refreshes, routes, shards, sources, limitedCalls };
  const limitReports = new LimitReports(runtime);
  const transactionLimits = new TransactionLimits(config.limits, transport.transactions);
  const locator = new RequestLocator({ ...shared, ...located }, runtime.monotonicMs);
  const limitParts = { config, limitedCalls, sources, connections };
  const callLimits = new CallLimits(limitParts, runtime.monotonicMs);
  const destinations = new Destinations({ ...transport, targets });
  const dispatcher = new Dispatcher(runtime, {
    ...shared,
    callLimits,
    limitReports,
    locator,
    phones,
    transactionLimits,
    newRequests: new NewRequests(runtime, { ...shared, callLimits, destinations, limitReports, refreshes }),
    forwarder: new Forwarder(runtime, { ...shared, placement }),
    misrouted: new MisroutedResponses(runtime, transport),
    flowProbes: new FlowProbes(runtime, shared),
    subscriptionLimits: new CallLimits(limitParts, runtime.monotonicMs),
    floodGuard: new FloodGuard({ ...shared, limitReports, sources }, runtime.monotonicMs),
    trustBoundary: new TrustBoundary(config),
  });
  const targetRegistrations = new TargetRegistrations(runtime, { ...shared, shards, touchReport });
  return { dispatcher, forwarded, held, targetRegistrations, targets, ...located };
}
