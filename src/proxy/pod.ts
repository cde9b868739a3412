// Builds the services of a pod, one folder after the other. Each step gets all that the steps before it have built.
// main.ts adds the last two folders, `admin` and `warm-up`, and the real sockets and mesh.

import { buildBase, type BaseServices, type PodBasics } from './base/services.ts';
import type { TargetHosts } from './transport/dns/target-hosts.ts';
import type { WatchedNames } from './transport/dns/watched-names.ts';
import { buildTransport, type TransportServices } from './transport/services.ts';
import type { Sockets } from './transport/sockets.ts';
import type { MeshView } from './cluster/mesh-view.ts';
import { buildCluster, type ClusterServices } from './cluster/services.ts';
import { buildTransactions, type TransactionsServices } from './transactions/services.ts';
import type { RelayChannel } from './media/engines/relay-channel.ts';
import { buildMedia, type MediaServices } from './media/services.ts';
import { buildHealth, type HealthServices } from './routing/paths/services.ts';
import { buildLocation, type LocationServices } from './routing/location/services.ts';
import { buildRouting, type RoutingServices } from './routing/services.ts';
import { buildDiagnosis, type DiagnosisServices } from './cdr/diagnosis/services.ts';
import { buildCdrs, type CdrServices } from './cdr/services.ts';
import type { Core } from './calls/core.ts';
import { buildKeepAlive, type KeepAliveServices } from './calls/keep-alive/services.ts';
import { buildLegSwap, type LegSwapServices } from './calls/leg-swap/services.ts';
import { buildRehoming, type RehomingServices } from './calls/rehoming/services.ts';
import { buildCalls } from './calls/services.ts';
import { buildAdmission, type AdmissionServices } from './b2bua/admission/services.ts';
import { buildDispatch, type DispatchServices } from './b2bua/dispatch/services.ts';
import type { HookClient } from './b2bua/hooks/hook-client.ts';
import { buildHooks, type HookServices } from './b2bua/hooks/services.ts';
import { buildRegistrar, type RegistrarServices } from './b2bua/registrar/services.ts';
import {
  buildDialling,
  buildRequests,
  type DiallingServices,
  type RequestServices,
} from './b2bua/requests/services.ts';
import { buildServerLoad, type ServerLoadServices } from './b2bua/server-load/services.ts';
import { buildTransfers } from './b2bua/transfers/services.ts';
import { buildOrders, type OrderServices } from './failover/orders/services.ts';
import { buildRelayMoves, type RelayMovesServices } from './failover/relays/services.ts';
import { buildServerDrain, type ServerDrainServices } from './failover/server-drain/services.ts';
import { buildReplacement, type ReplacementServices } from './failover/server-replacement/services.ts';
import { buildFailover, type FailoverServices } from './failover/services.ts';
import { buildTrace, type TraceServices } from './admin/trace/services.ts';

/** What a pod has of the world around it. A simulation brings its own. */
export interface PodEnvironment extends PodBasics {
  /** If left out, hooks are reached over HTTP. */
  readonly hookClient?: HookClient | undefined;
  readonly hostNames: WatchedNames;
  readonly mesh: MeshView;
  readonly relayChannel: RelayChannel;
  readonly sockets: Sockets;
  readonly targetHosts: TargetHosts;
}

type WithMedia = BaseServices & TransportServices & ClusterServices & TransactionsServices & MediaServices;
type WithRouting = WithMedia & LocationServices & RoutingServices & HealthServices;
type WithCdr = WithRouting & DiagnosisServices & CdrServices;
type WithCalls = Core & RehomingServices & LegSwapServices & KeepAliveServices;
type WithB2bua = WithCalls &
  AdmissionServices &
  DiallingServices &
  DispatchServices &
  HookServices &
  RegistrarServices &
  ReplacementServices &
  RequestServices &
  ServerLoadServices;
type WithFailover = WithB2bua & RelayMovesServices & ServerDrainServices & FailoverServices & OrderServices;

/** The SIP side of a pod: all its services, by name. */
export interface Pod extends WithFailover, TraceServices {
  /** Binds the listeners and accepts calls. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export function newPod(environment: PodEnvironment): Pod {
  const { hookClient, mesh, relayChannel, sockets } = environment;
  const base = buildBase(environment);
  const transport = { ...base, ...buildTransport(base, sockets, environment) };
  const cluster = { ...transport, ...buildCluster(transport, mesh) };
  const transactions = { ...cluster, ...buildTransactions(cluster) };
  const media = { ...transactions, ...buildMedia(transactions, relayChannel) };
  const routing = addRouting(media);
  const cdr = addCdr(routing);
  const calls = addCalls(cdr);
  const b2bua = addB2bua(calls, hookClient);
  const failover = addFailover(b2bua);
  const pod: Pod = {
    ...failover,
    ...buildTrace(failover),
    start: () => start(pod),
    stop: () => stop(pod),
  };
  return pod;
}

function addRouting(media: WithMedia): WithRouting {
  const location = { ...media, ...buildLocation(media) };
  const routing = { ...location, ...buildRouting(location) };
  return { ...routing, ...buildHealth(routing) };
}

function addCdr(routing: WithRouting): WithCdr {
  const diagnosis = { ...routing, ...buildDiagnosis(routing) };
  return { ...diagnosis, ...buildCdrs(diagnosis) };
}

function addCalls(cdr: WithCdr): WithCalls {
  const core = { ...cdr, ...buildCalls(cdr) };
  const rehoming = { ...core, ...buildRehoming(core) };
  return { ...rehoming, ...buildLegSwap(rehoming), ...buildKeepAlive(rehoming) };
}

function addB2bua(calls: WithCalls, hookClient: HookClient | undefined): WithB2bua {
  const serverLoad = { ...calls, ...buildServerLoad(calls) };
  // This part of `failover` is built early, since it takes some of the requests inside dialogs.
  const replacement = { ...serverLoad, ...buildReplacement(serverLoad) };
  const admission = { ...replacement, ...buildAdmission(calls) };
  const registrar = { ...admission, ...buildRegistrar({ ...admission, ...buildHooks(calls, hookClient) }) };
  const dialling = { ...registrar, ...buildDialling(registrar) };
  const transfers = { ...dialling, ...buildTransfers(dialling) };
  const requests = { ...transfers, ...buildRequests(transfers) };
  return { ...requests, ...buildDispatch(requests) };
}

function addFailover(b2bua: WithB2bua): WithFailover {
  const moves = { ...b2bua, ...buildRelayMoves(b2bua), ...buildServerDrain(b2bua) };
  const failover = { ...moves, ...buildFailover(moves) };
  return { ...failover, ...buildOrders(failover) };
}

async function start(pod: Pod): Promise<void> {
  await pod.wire.start(pod.dispatcher.receive);
  pod.addresses.announce();
  pod.timers.start();
  pod.sharing.start();
  pod.relays.start(pod.config.targets);
  pod.targets.start(pod.config);
  pod.targetRegistrations.start();
}

async function stop(pod: Pod): Promise<void> {
  pod.targets.stop();
  pod.targetRegistrations.stop();
  pod.dispatcher.flush();
  // The last batch of messages may end calls, and the CDRs of those may wait for a media relay.
  await pod.wire.close();
  pod.cdrs.completePostponed();
  await pod.relays.stop();
  pod.cdrs.flush();
}
