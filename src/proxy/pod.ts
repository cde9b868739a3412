import type { ProxyConfig } from '../api/proxy-config.ts';
import { AbsentEndpoints } from './calls/absent-endpoints.ts';
import { CallCloser } from './calls/call-closer.ts';
import { CallTable, RelayedCalls } from './calls/call-table.ts';
import { CallTimers } from './calls/call-timers.ts';
import { Transfers } from './calls/transfers.ts';
import { Credentials } from './calls/credentials.ts';
import { InDialogRequests } from './calls/in-dialog.ts';
import { OwnRequests } from './calls/own-requests.ts';
import { Rehoming } from './calls/rehoming.ts';
import { ReplacedCalls } from './calls/replaced-calls.ts';
import { Replicator } from './calls/replicator.ts';
import { RingingCopies } from './calls/ringing-copies.ts';
import { CallMoves } from './handover/call-moves.ts';
import { Drain } from './handover/drain.ts';
import { FinalByes } from './handover/final-byes.ts';
import { Handovers, type PlannedMove } from './handover/handovers.ts';
import { MovedCalls } from './handover/moved-calls.ts';
import { OwnerChanges } from './handover/owner-changes.ts';
import { RequestedMoves } from './handover/requested-moves.ts';
import { RingingTakeover } from './handover/ringing-takeover.ts';
import { TakeoverHistory } from './handover/takeover-progress.ts';
import { CdrWriter } from './cdr/cdr-writer.ts';
import { RefusedCalls } from './cdr/refused-calls.ts';
import type { TokenKeys } from './keys.ts';
import { LimitReports } from './limit-reports.ts';
import { MediaMoves } from './media/media-moves.ts';
import { MediaSessions } from './media/media-sessions.ts';
import type { RelayClient } from './media/relay-client.ts';
import { MediaRelays } from './media/relays.ts';
import type { MeshReceivers } from './mesh-events.ts';
import { Dispatcher } from './routing/dispatcher.ts';
import { Forwarder } from './routing/forwarder.ts';
import { RequestLocator } from './routing/locate-request.ts';
import { NewRequests } from './routing/new-requests.ts';
import { ForwardedRequests, HeldRequests } from './routing/pending-requests.ts';
import { NewCallPlacement, NO_GROUP, ShardTable } from './routing/placement.ts';
import { Destinations, RouteTable } from './routing/routes.ts';
import { TargetRegistrations } from './routing/target-registrations.ts';
import { Targets } from './routing/targets.ts';
import { FlowProbes } from './registrations/flow-probes.ts';
import { Phones } from './registrations/phones.ts';
import { Refreshes } from './registrations/refreshes.ts';
import { Reconnections } from './registrations/reconnections.ts';
import { Registrations } from './registrations/registrations.ts';
import type { Runtime } from './runtime.ts';
import { CallLimits } from './admission/call-limits.ts';
import { ClusterAddresses } from './shards/cluster-addresses.ts';
import type { MeshView } from './shards/mesh-view.ts';
import { SharedConnections } from './shards/shared-connections.ts';
import { LeavingPods, Peers } from './shards/peers.ts';
import { LimitedCalls } from './shards/limited-calls.ts';
import { CallSources } from './admission/call-sources.ts';
import { newDns } from './dns/domain-servers.ts';
import { EndpointNames } from './dns/endpoint-names.ts';
import { FloodGuard } from './admission/flood-guard.ts';
import { Backlog } from './transport/backlog.ts';
import type { Send } from './transport/flow.ts';
import { Listeners } from './transport/listeners.ts';
import { NextHops } from './routing/next-hop.ts';
import { fallbackOf, hasFallback } from './transactions/fallback.ts';
import { Responder } from './transactions/responder.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import { TransactionLimits } from './admission/transaction-limits.ts';
import { Transactions } from './transactions/transactions.ts';
import type { Transports } from './transport/transports.ts';
import { TrustBoundary } from './admission/trust-boundary.ts';

/** What a pod is built on. */
export interface PodBase {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly relayClient: Pick<RelayClient, 'ask' | 'close'>;
  readonly runtime: Runtime;
  readonly targetHosts: TargetHosts;
  readonly tokens: TokenKeys;
  readonly transports: Pick<
    Transports,
    'close' | 'connectionTo' | 'hasConnection' | 'isConnected' | 'send' | 'start'
  >;
  /** Called when the pod's report may have changed. */
  readonly touchReport: () => void;
}

/**
 * The SIP side of a pod. Its parts are built from the sockets up: each one gets those that it needs, and none refers to a
 * later one.
 */
export class Pod {
  readonly transport: TransportParts;
  readonly calls: CallParts;
  readonly routing: RoutingParts;
  readonly handover: HandoverParts;
  readonly #base: PodBase;

  constructor(base: PodBase) {
    this.#base = base;
    this.transport = newTransportParts(base);
    this.calls = newCallParts(base, this.transport);
    this.routing = newRoutingParts(base, this.transport, this.calls);
    this.handover = newHandoverParts(base, this.transport, this.calls, this.routing);
  }

  /** The parts that act on what the mesh reports. */
  get receivers(): MeshReceivers {
    const { mesh, touchReport, transports } = this.#base;
    const { addresses, backlog, sharedConnections, peers, reconnections, transactions } = this.transport;
    const { absent, moved, registrations, replicator, ringing, table } = this.calls;
    const { dispatcher, forwarded, limitedCalls, targetRegistrations } = this.routing;
    const { handovers, leaving, owners } = this.handover;
    return {
      ...{
        absent,
        addresses,
        backlog,
        calls: table,
        dispatcher,
        forwarded,
        handovers,
        leaving,
        sharedConnections,
        mesh,
        moved,
        owners,
        peers,
        reconnections,
        registrations,
        replicator,
        ringing,
        limitedCalls,
        targetRegistrations,
        transactions,
      },
      send: transports.send.bind(transports),
      touchReport,
    };
  }

  /** Binds the listeners and accepts calls. */
  async start(): Promise<void> {
    await this.#base.transports.start(this.routing.dispatcher.receive);
    this.transport.addresses.start();
    this.calls.timers.start();
    this.calls.relays.start(this.#base.config.targets, () => {
      this.calls.mediaMoves.check(this.routing.placement.isHandingOver());
    });
    this.routing.targets.start(this.#base.config);
    this.routing.targetRegistrations.start();
  }

  async stop(): Promise<void> {
    this.routing.targets.stop();
    this.routing.targetRegistrations.stop();
    this.transport.backlog.flush();
    // The last batch of datagrams may end calls, and the CDRs of those may wait for a media relay.
    await this.#base.transports.close();
    await this.calls.relays.stop();
    this.calls.cdrs.flush();
  }

  /** What drains the pod before it stops; `planned` returns the moves that an operator has planned. */
  newDrain(planned: () => readonly PlannedMove[]): Drain {
    const { config, mesh, runtime } = this.#base;
    const { table, ...calls } = this.calls;
    const parts = {
      ...{ config, mesh, calls: table, peers: this.transport.peers },
      ...this.routing,
      ...this.handover,
      finalByes: new FinalByes(runtime, { ...calls, mesh, calls: table }),
    };
    return new Drain(runtime, parts, planned);
  }
}

/** What sends messages. */
interface TransportParts {
  addresses: ClusterAddresses;
  backlog: Backlog;
  sharedConnections: SharedConnections;
  listeners: Listeners;
  nextHops: NextHops;
  peers: Peers;
  reconnections: Reconnections;
  targetHosts: TargetHosts;
  refusedCalls: RefusedCalls;
  responder: Responder;
  send: Send;
  transactions: Transactions;
}

function newTransportParts({
  config,
  mesh,
  runtime,
  targetHosts,
  tokens,
  transports,
}: PodBase): TransportParts {
  const { monotonicMs, random, wheel } = runtime;
  const peers = new Peers(mesh, wheel);
  const send: Send = (flow, text, failed) => {
    if (flow.via !== undefined && flow.via !== mesh.pod && peers.emit(flow.via, flow, text)) return;
    // An ACK has no transaction that would repeat it.
    const repeat = (): void => {
      const again = fallbackOf(flow, text);
      if (again) send(again.flow, again.text);
    };
    if (flow.otherwise) process.nextTick(failed ?? repeat);
    // If the pod with that socket is gone, a socket of this pod may still reach the receiver of a response.
    else transports.send(flow, text, failed ?? (hasFallback(flow) ? repeat : undefined));
  };
  const { t1Ms: t1, t2Ms: t2, t4Ms: t4 } = config.sip;
  const transactions = new Transactions(wheel, { t1, t2, t4 }, send, monotonicMs);
  const names = new EndpointNames(newDns(), monotonicMs);
  transactions.noteFailure = names.noteFailure;
  const listeners = new Listeners(config.listeners, random);
  const addresses = new ClusterAddresses(runtime, { listeners, peers, tokens });
  const reconnections = new Reconnections(peers, monotonicMs);
  const refusedCalls = new RefusedCalls(runtime, { config, limitReports: new LimitReports(runtime), mesh });
  return {
    backlog: new Backlog(runtime),
    sharedConnections: new SharedConnections({ connections: transports, peers }, runtime),
    nextHops: new NextHops({
      ...{ addresses, connections: transports, listeners, mesh, names, reconnections, targetHosts },
    }),
    responder: new Responder({ random, refusedCalls, send, transactions }),
    ...{ addresses, targetHosts, listeners, peers, reconnections, refusedCalls, send, transactions },
  };
}

/** The calls of this pod, and what acts on a single call. */
interface CallParts {
  absent: AbsentEndpoints;
  cdrs: CdrWriter;
  closer: CallCloser;
  credentials: Credentials;
  inDialog: InDialogRequests;
  media: MediaSessions;
  mediaMoves: MediaMoves;
  moved: MovedCalls;
  rehoming: Rehoming;
  registrations: Registrations;
  relayed: RelayedCalls;
  relays: MediaRelays;
  replaced: ReplacedCalls;
  replicator: Replicator;
  requests: OwnRequests;
  ringing: RingingCopies;
  table: CallTable;
  timers: CallTimers;
  transfers: Transfers;
}

function newCallParts(
  { config, mesh, relayClient, runtime, touchReport, transports }: PodBase,
  transport: TransportParts,
): CallParts {
  const { peers } = transport;
  const table = new CallTable(runtime);
  const relayed = new RelayedCalls();
  const replicator = new Replicator(runtime, { config, mesh, peers, relayed });
  const cdrs = new CdrWriter(runtime, { config, mesh, peers });
  const relays = new MediaRelays(runtime, relayClient, touchReport);
  const limitReports = new LimitReports(runtime);
  const media = new MediaSessions(runtime, { ...transport, client: relayClient, limitReports, relays });
  const transfers = new Transfers(runtime);
  const closer = new CallCloser(runtime, { calls: table, cdrs, media, mesh, transfers });
  const credentials = new Credentials(runtime, config.targets, transport.targetHosts);
  const absent = new AbsentEndpoints(runtime, { ...transport, connections: transports, mesh });
  const { monotonicMs, wheel } = runtime;
  const requests = new OwnRequests({ ...transport, absent, credentials, mesh, monotonicMs, wheel });
  const shared = { ...transport, absent, closer, config, credentials, media, mesh, replicator, requests };
  const rehoming = new Rehoming(runtime, { ...shared, calls: table });
  const moved = new MovedCalls(runtime, { ...shared, calls: table, rehoming, relayed });
  const replaced = new ReplacedCalls({ calls: table, config, peers });
  const inDialog = new InDialogRequests(runtime, { ...shared, rehoming, replaced });
  const timers = new CallTimers(runtime, { ...shared, calls: table, rehoming });
  const ringing = new RingingCopies(runtime, { calls: table, mesh, peers });
  const registrations = new Registrations(runtime, mesh);
  const mediaMoves = new MediaMoves(runtime, { ...shared, calls: table, rehoming, relays });
  const perCall = {
    credentials,
    inDialog,
    rehoming,
    replaced,
    replicator,
    requests,
    ringing,
    timers,
    transfers,
  };
  return {
    absent,
    cdrs,
    closer,
    media,
    mediaMoves,
    moved,
    registrations,
    relayed,
    relays,
    table,
    ...perCall,
  };
}

/** What decides whom a message belongs to, and acts on it. */
interface RoutingParts {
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

function newRoutingParts(
  { config, mesh, runtime, tokens, touchReport, transports }: PodBase,
  transport: TransportParts,
  { table, ...calls }: CallParts,
): RoutingParts {
  const { heldMessages } = config.limits;
  const held = new HeldRequests(heldMessages, () => {
    runtime.metrics.drops.inc({ reason: 'held_too_long' });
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
  table.added = limitedCalls.changed;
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
  const callLimits = new CallLimits(config, sources, limitedCalls, runtime.monotonicMs);
  const destinations = new Destinations({ ...transport, targets });
  const dispatcher = new Dispatcher(runtime, {
    ...shared,
    ...{ callLimits, limitReports, locator, phones, transactionLimits },
    newRequests: new NewRequests(runtime, { ...shared, callLimits, destinations, limitReports, refreshes }),
    forwarder: new Forwarder(runtime, { ...shared, placement }),
    flowProbes: new FlowProbes(runtime, shared),
    subscriptionLimits: new CallLimits(config, sources, limitedCalls, runtime.monotonicMs),
    floodGuard: new FloodGuard({ ...shared, limitReports, sources }, runtime.monotonicMs),
    trustBoundary: new TrustBoundary(config),
  });
  const targetRegistrations = new TargetRegistrations(runtime, { ...shared, shards, touchReport });
  return { dispatcher, forwarded, held, targetRegistrations, targets, ...located };
}

/** What moves shards between pods. */
interface HandoverParts {
  callMoves: CallMoves;
  handovers: Handovers;
  history: TakeoverHistory;
  leaving: LeavingPods;
  owners: OwnerChanges;
  requestedMoves: RequestedMoves;
}

function newHandoverParts(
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
    requestedMoves: new RequestedMoves(runtime, { ...shared, callMoves }),
    handovers: new Handovers(runtime, { ...shared, leaving, changed: touchReport }),
    ...{ history, leaving, owners },
  };
}
