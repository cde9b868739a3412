import type { BaseLayer } from '../base/layer.ts';
import type { CallsLayer } from '../calls/layer.ts';
import type { ClusterLayer } from '../cluster/layer.ts';
import { forwardedFlow } from '../cluster/peers.ts';
import type { InboundLayer } from '../inbound/layer.ts';
import type { MediaLayer } from '../media/layer.ts';
import type { ProxyingLayer } from '../proxying/layer.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import type { ReplacementLayer } from '../replacement/layer.ts';
import type { RoutesLayer } from '../routes/layer.ts';
import type { TransactionsLayer } from '../transactions/layer.ts';
import type { TransportLayer } from '../transport/layer.ts';
import { CallMoves } from './call-moves.ts';
import { CallRecords } from './call-records.ts';
import { CallRelease } from './call-release.ts';
import { CallTakeover } from './call-takeover.ts';
import { CarriedCalls } from './carried-calls.ts';
import { CarriedReports } from './carried-reports.ts';
import { Drain, type DrainParts, type NewDrain } from './drain.ts';
import { FinalByes } from './final-byes.ts';
import { Handovers } from './handovers.ts';
import { MeshEvents } from './mesh-events.ts';
import { MoveNotices } from './move-notices.ts';
import { MovedCalls } from './moved-calls.ts';
import type { OwnedShards } from './owned-shard.ts';
import { OwnerChanges } from './owner-changes.ts';
import { PendingLegs } from './pending-legs.ts';
import { RequestedMoves } from './requested-moves.ts';
import { RestoredRinging } from './restored-ringing.ts';
import { RingingTakeover } from './ringing-takeover.ts';
import { TakeoverHistory } from './takeover-progress.ts';

/** Shards and single calls that come to this pod or leave it: failovers, handovers, moves and the drain. */
export interface TakeoverLayer {
  readonly callMoves: CallMoves;
  readonly events: MeshEvents;
  readonly handovers: Handovers;
  readonly history: TakeoverHistory;
  readonly moved: MovedCalls;
  readonly newDrain: NewDrain;
  readonly owners: OwnerChanges;
  readonly requestedMoves: RequestedMoves;
}

interface Below {
  readonly base: BaseLayer;
  readonly transport: TransportLayer;
  readonly cluster: ClusterLayer;
  readonly transactions: TransactionsLayer;
  readonly routes: RoutesLayer;
  readonly media: MediaLayer;
  readonly calls: CallsLayer;
  readonly rehoming: RehomingLayer;
  readonly replacement: ReplacementLayer;
  readonly proxying: ProxyingLayer;
  readonly inbound: InboundLayer;
}

export function newTakeoverLayer(below: Below): TakeoverLayer {
  const { base, transport, cluster, transactions, routes, calls, rehoming, inbound } = below;
  const { runtime, sites, touchReport } = base;
  const { addresses, inbox, leaving, mesh, peers, shards } = cluster;
  const { closer, replicator } = calls;
  const { jobs, mediaMoves } = rehoming;
  const moved = new MovedCalls(runtime, {
    calls: calls.table,
    closer,
    formerCalls: calls.former,
    inbox,
    mesh,
    peers,
    rehoming: jobs,
  });
  const history = new TakeoverHistory(touchReport);
  const owners = buildOwnerChanges(below, moved, history);
  const handovers = new Handovers(runtime, {
    calls: calls.table,
    changed: touchReport,
    leaving,
    mesh,
    missingTables: cluster.missingTables,
    rehoming: jobs,
    sites,
  });
  const callMoves = new CallMoves({ mediaMoves, mesh, moved, rehoming: jobs, replicator, shards, sites });
  handlePodMessages(below, moved, owners);
  return {
    callMoves,
    events: new MeshEvents(runtime, {
      addresses,
      backlog: transport.backlog,
      dispatcher: inbound.dispatcher,
      handovers,
      inbox,
      leaving,
      mesh,
      missingTables: cluster.missingTables,
      owners,
      replicator,
      stalled: cluster.stalled,
      targetRegistrations: routes.targetRegistrations,
      touchReport,
      transactions: transactions.table,
    }),
    handovers,
    history,
    moved,
    newDrain: (...plan) => new Drain(runtime, drainParts(below, handovers), ...plan),
    owners,
    requestedMoves: buildRequestedMoves(below, callMoves),
  };
}

function buildRequestedMoves(below: Below, callMoves: CallMoves): RequestedMoves {
  const { base, cluster, routes, media, calls, rehoming, replacement } = below;
  return new RequestedMoves(base.runtime, {
    callMoves,
    calls: calls.table,
    mediaMoves: rehoming.mediaMoves,
    mesh: cluster.mesh,
    relays: media.relays,
    replacements: replacement.jobs,
    servers: routes.targets.servers,
    sites: base.sites,
  });
}

function buildOwnerChanges(below: Below, moved: MovedCalls, history: TakeoverHistory): OwnerChanges {
  const { base, cluster, routes, calls, rehoming } = below;
  const { runtime } = base;
  const { addresses, ends, mesh, records } = cluster;
  const { cdrs, former: formerCalls, replicator, table } = calls;
  const owned: OwnedShards = new Map();
  const callRelease = new CallRelease(runtime, {
    calls: table,
    ends,
    formerCalls,
    mesh,
    moved,
    rehoming: rehoming.jobs,
    replicator,
  });
  const callTakeover = new CallTakeover(runtime, {
    addresses,
    calls: table,
    formerCalls,
    formerLegs: below.replacement.formerLegs,
    lateByes: calls.lateByes,
    mediaMoves: rehoming.mediaMoves,
    mesh,
    moved,
    owned,
    rehoming: rehoming.jobs,
    replacements: below.replacement.jobs,
    replicator,
    routes: routes.table,
    sites: base.sites,
  });
  // These two register themselves as kinds of record. Ringing calls go before answered ones, whose release delivers waiting messages.
  buildRingingTakeover(below);
  const owners = new OwnerChanges(runtime, {
    callRelease,
    calls: table,
    callTakeover,
    cdrs,
    ends,
    history,
    mesh,
    owned,
    records,
    restoredRinging: buildRestoredRinging(below),
  });
  const carried = buildCarriedCalls(below, callTakeover, owners);
  new CallRecords({ callRelease, calls: table, callTakeover, carried, mesh, moved, records });
  return owners;
}

function buildRingingTakeover({
  base,
  cluster,
  transactions,
  routes,
  media,
  calls,
  rehoming,
  inbound,
}: Below): RingingTakeover {
  const { cdrs, claims, requests, ringing, table } = calls;
  const { mesh, outages, records } = cluster;
  return new RingingTakeover(base.runtime, {
    calls: table,
    cdrs,
    claims,
    dispatcher: inbound.dispatcher,
    gateways: cluster.gateways,
    keyPlaces: routes.keyPlaces,
    media: media.sessions,
    mesh,
    outages,
    records,
    rehoming: rehoming.jobs,
    requests,
    ringing,
    sites: base.sites,
    stalled: cluster.stalled,
    transactions: transactions.table,
  });
}

function buildCarriedCalls(
  { base, cluster, calls, rehoming }: Below,
  callTakeover: CallTakeover,
  owners: OwnerChanges,
): CarriedCalls {
  const { config, runtime, sites } = base;
  const { inbox, mesh, outages, peers } = cluster;
  const { closer, cutOff, requests, table } = calls;
  const { jobs } = rehoming;
  const reports = new CarriedReports(runtime, {
    calls: table,
    callTakeover,
    closer,
    mesh,
    owners,
    rehoming: jobs,
    requests,
    sites,
  });
  const take = reports.take.bind(reports);
  const carried = new CarriedCalls(runtime, {
    config,
    cutOff,
    mesh,
    outages,
    peers,
    rehoming: jobs,
    sites,
    take,
  });
  inbox.on('carried', (from, { mayHaveEnded, record }) => {
    take(record, mayHaveEnded, (id) => peers.send(from, { kind: 'carriedTaken', id }));
  });
  inbox.on('carriedTaken', (_from, { id }) => {
    carried.confirmed(id);
  });
  return carried;
}

function buildRestoredRinging({
  base,
  transactions,
  media,
  calls,
  rehoming,
  proxying,
}: Below): RestoredRinging {
  return new RestoredRinging(base.runtime, {
    cdrs: calls.cdrs,
    media: media.sessions,
    rehoming: rehoming.jobs,
    responder: proxying.responder,
    transactions: transactions.table,
  });
}

function handlePodMessages(
  { cluster, calls, rehoming, inbound }: Below,
  moved: MovedCalls,
  owners: OwnerChanges,
): void {
  const { inbox, mesh, peers, shards } = cluster;
  const notices = new MoveNotices({ ends: cluster.ends, mesh, moved, owners });
  const pendingLegs = new PendingLegs({
    calls: calls.table,
    gateways: cluster.gateways,
    mesh,
    rehoming: rehoming.jobs,
    shards,
  });
  inbox.on('handle', (from, message) => {
    // The record that comes along may be newer than this pod's, so it is taken over first.
    if (message.record) owners.received(message.record);
    const flow = forwardedFlow(from, message.flow, mesh.pod);
    inbound.dispatcher.receiveForwarded(from, message.text, flow, message);
  });
  inbox.on('adopt', (from, { record }) => {
    owners.adopt(from, record);
  });
  inbox.on('ended', (from, cdr) => {
    owners.endedElsewhere(from, cdr);
  });
  inbox.on('moved', (_from, { record, shard }) => {
    notices.learn(shard, record);
  });
  inbox.on('needed', (from, { offerId }) => {
    peers.send(from, { kind: pendingLegs.need(from) ? 'accept' : 'decline', offerId });
  });
}

function drainParts(
  { base, transport, cluster, transactions, calls, rehoming, proxying, inbound }: Below,
  handovers: Handovers,
): DrainParts {
  const { leaving, mesh, peers, placement, shards } = cluster;
  const { closer, replicator, requests } = calls;
  return {
    backlog: transport.backlog,
    calls: calls.table,
    choices: proxying.choices,
    config: base.config,
    finalByes: new FinalByes(base.runtime, {
      calls: calls.table,
      closer,
      mesh,
      rehoming: rehoming.jobs,
      replicator,
      requests,
    }),
    forwarded: inbound.forwarded,
    handovers,
    held: inbound.held,
    leaving,
    mesh,
    missingTables: cluster.missingTables,
    peers,
    placement,
    shards,
    transactions: transactions.table,
  };
}
