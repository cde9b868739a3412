import type { AdmissionLayer } from '../admission/layer.ts';
import type { AskingLayer } from '../asking/layer.ts';
import type { BaseLayer } from '../base/layer.ts';
import type { CallsLayer } from '../calls/layer.ts';
import type { ClusterLayer } from '../cluster/layer.ts';
import type { MediaLayer } from '../media/layer.ts';
import type { PhonesLayer } from '../phones/layer.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import type { ReplacementLayer } from '../replacement/layer.ts';
import type { RoutesLayer } from '../routes/layer.ts';
import type { ServersLayer } from '../servers/layer.ts';
import type { TransactionsLayer } from '../transactions/layer.ts';
import type { TransportLayer } from '../transport/layer.ts';
import { CallTimers } from './call-timers.ts';
import { InDialogRequests } from './in-dialog.ts';
import { NewRequests } from './new-requests.ts';
import { PhoneLegs } from './phone-legs.ts';
import { ReconnectedCallers } from './reconnected-callers.ts';
import { Responder } from './responder.ts';
import { TargetChoices } from './target-choices.ts';

/** Passes requests and responses between endpoints, and ends the calls that are over. */
export interface ProxyingLayer {
  readonly choices: TargetChoices;
  readonly inDialog: InDialogRequests;
  readonly newRequests: NewRequests;
  readonly responder: Responder;
  readonly timers: CallTimers;
}

interface Below {
  readonly base: BaseLayer;
  readonly transport: TransportLayer;
  readonly cluster: ClusterLayer;
  readonly transactions: TransactionsLayer;
  readonly phones: PhonesLayer;
  readonly routes: RoutesLayer;
  readonly media: MediaLayer;
  readonly calls: CallsLayer;
  readonly rehoming: RehomingLayer;
  readonly servers: ServersLayer;
  readonly replacement: ReplacementLayer;
  readonly admission: AdmissionLayer;
  readonly asking: AskingLayer;
}

export function newProxyingLayer(below: Below): ProxyingLayer {
  const { base, cluster, transactions, phones, routes, calls, rehoming, admission } = below;
  const responder = new Responder({
    decisions: base.runtime.decisions,
    random: base.runtime.random,
    refusedCalls: calls.refused,
    send: transactions.send,
    transactions: transactions.table,
  });
  const choices = new TargetChoices(base.runtime, {
    callLimits: admission.callLimits,
    chooser: below.asking.chooser,
    claims: calls.claims,
    responder,
    transactions: transactions.table,
  });
  const phoneLegs = new PhoneLegs(
    { calls: calls.table, flowSearch: phones.flowSearch, mesh: cluster.mesh, routes: routes.table },
    base.runtime.monotonicMs,
  );
  const reconnected = buildReconnectedCallers(below);
  return {
    choices,
    inDialog: buildInDialogRequests(below, responder, reconnected),
    newRequests: buildNewRequests(below, responder, choices, reconnected),
    responder,
    timers: new CallTimers(base.runtime, {
      calls: calls.table,
      closer: calls.closer,
      config: base.config,
      cutOff: calls.cutOff,
      gateways: cluster.gateways,
      mesh: cluster.mesh,
      nextHops: routes.nextHops,
      phoneLegs,
      reconnections: cluster.reconnections,
      rehoming: rehoming.jobs,
      replacements: below.replacement.jobs,
      replicator: calls.replicator,
      requests: calls.requests,
    }),
  };
}

function buildReconnectedCallers({ base, cluster, routes, transactions }: Below): ReconnectedCallers {
  return new ReconnectedCallers({
    mesh: cluster.mesh,
    reconnections: cluster.reconnections,
    routes: routes.table,
    transactions: transactions.table,
    wheel: base.runtime.wheel,
  });
}

function buildInDialogRequests(
  { base, transport, cluster, transactions, routes, media, calls, rehoming, replacement }: Below,
  responder: Responder,
  reconnected: ReconnectedCallers,
): InDialogRequests {
  return new InDialogRequests(base.runtime, {
    absent: calls.absent,
    closer: calls.closer,
    consents: replacement.consents,
    credentials: routes.credentials,
    cutOff: calls.cutOff,
    formerLegs: replacement.formerLegs,
    gateways: cluster.gateways,
    lateByes: calls.lateByes,
    listeners: transport.listeners,
    media: media.sessions,
    mesh: cluster.mesh,
    nextHops: routes.nextHops,
    otherSites: cluster.otherSites,
    reconnected,
    rehoming: rehoming.jobs,
    replaced: calls.replaced,
    replacements: replacement.jobs,
    replicator: calls.replicator,
    requests: calls.requests,
    responder,
    send: transactions.send,
    sites: base.sites,
    transactions: transactions.table,
  });
}

function buildNewRequests(
  {
    base,
    transport,
    cluster,
    transactions,
    phones,
    routes,
    media,
    calls,
    servers,
    replacement,
    admission,
  }: Below,
  responder: Responder,
  choices: TargetChoices,
  reconnected: ReconnectedCallers,
): NewRequests {
  return new NewRequests(base.runtime, {
    callLimits: admission.callLimits,
    calls: calls.table,
    cdrs: calls.cdrs,
    challenges: routes.challenges,
    choices,
    claims: calls.claims,
    closer: calls.closer,
    config: base.config,
    connections: transport.connections,
    consents: replacement.consents,
    credentials: routes.credentials,
    cutOff: calls.cutOff,
    destinations: routes.destinations,
    gateways: cluster.gateways,
    knownTargets: transport.knownTargets,
    limitReports: base.limitReports,
    listeners: transport.listeners,
    media: media.sessions,
    mesh: cluster.mesh,
    metrics: base.runtime.metrics,
    peers: cluster.peers,
    placement: cluster.placement,
    reconnected,
    reconnections: cluster.reconnections,
    refreshes: phones.refreshes,
    registrationRoom: phones.room,
    registrations: phones.registrations,
    replicator: calls.replicator,
    requests: calls.requests,
    responder,
    ringing: calls.ringing,
    room: admission.room,
    routes: routes.table,
    sites: base.sites,
    stalled: cluster.stalled,
    tokens: base.tokens,
    transactions: transactions.table,
    turns: servers.turns,
    wire: transport.wire,
  });
}
