import { buildRegistrar, type RegistrarServices } from './b2bua/registrar/services.ts';
import { buildAdmission, type AdmissionServices } from './b2bua/admission/services.ts';
import type { HookClient } from './b2bua/hooks/hook-client.ts';
import { buildHooks, type HookServices } from './b2bua/hooks/services.ts';
import { buildServerLoad, type ServerLoadServices } from './b2bua/server-load/services.ts';
import { buildBase, type PodBasics } from './base/services.ts';
import type { Core } from './calls/core.ts';
import { buildCalls } from './calls/services.ts';
import { buildTrace, type TraceServices } from './admin/trace/services.ts';
import { buildCdrs } from './cdr/services.ts';
import { buildCluster } from './cluster/services.ts';
import type { MeshView } from './cluster/mesh-view.ts';
import { buildDiagnosis } from './cdr/diagnosis/services.ts';
import { buildDispatch, type DispatchServices } from './b2bua/dispatch/services.ts';
import { buildMedia } from './media/services.ts';
import type { RelayChannel } from './media/engines/relay-channel.ts';
import { buildLocation } from './routing/location/services.ts';
import {
  buildDialling,
  buildRequests,
  type DiallingServices,
  type RequestServices,
} from './b2bua/requests/services.ts';
import { buildRehoming, type RehomingServices } from './calls/rehoming/services.ts';
import { buildRelayMoves, type RelayMovesServices } from './failover/relays/services.ts';
import { buildReplacement, type ReplacementServices } from './failover/server-replacement/services.ts';
import { buildRouting } from './routing/services.ts';
import { buildServerDrain, type ServerDrainServices } from './failover/server-drain/services.ts';
import { buildOrders, type OrderServices } from './failover/orders/services.ts';
import { buildHealth } from './routing/health/services.ts';
import { buildLegSwap, type LegSwapServices } from './calls/leg-swap/services.ts';
import { buildFailover, type FailoverServices } from './failover/services.ts';
import { buildTransactions } from './transactions/services.ts';
import { buildTransfers } from './b2bua/transfers/services.ts';
import type { TargetHosts } from './transport/dns/target-hosts.ts';
import type { WatchedNames } from './transport/dns/watched-names.ts';
import { buildTransport } from './transport/services.ts';
import type { Sockets } from './transport/sockets.ts';
import { buildKeepAlive, type KeepAliveServices } from './calls/keep-alive/services.ts';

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

/** What stands side by side on the core. */
type Features = RegistrarServices &
  AdmissionServices &
  HookServices &
  ServerLoadServices &
  TraceServices &
  DiallingServices &
  DispatchServices &
  RequestServices &
  RehomingServices &
  RelayMovesServices &
  ReplacementServices &
  ServerDrainServices &
  LegSwapServices &
  KeepAliveServices;

/** The SIP side of a pod: all its services, by name. */
export interface Pod extends Core, Features, FailoverServices, OrderServices {
  /** Binds the listeners and accepts calls. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export function newPod(environment: PodEnvironment): Pod {
  const core = buildCore(environment);
  const features = { ...core, ...buildFeatures(core, environment) };
  const takeover = { ...features, ...buildFailover(features) };
  const pod: Pod = {
    ...takeover,
    ...buildOrders(takeover),
    start: () => start(pod),
    stop: () => stop(pod),
  };
  return pod;
}

function buildCore(environment: PodEnvironment): Core {
  const { mesh, relayChannel, sockets } = environment;
  const base = buildBase(environment);
  const transport = { ...base, ...buildTransport(base, sockets, environment) };
  const cluster = { ...transport, ...buildCluster(transport, mesh) };
  const transactions = { ...cluster, ...buildTransactions(cluster) };
  const phones = { ...transactions, ...buildLocation(transactions) };
  const routes = { ...phones, ...buildRouting(phones) };
  const media = { ...routes, ...buildMedia(routes, relayChannel), ...buildDiagnosis(routes) };
  const cdrs = { ...media, ...buildHealth(media), ...buildCdrs(media) };
  return { ...cdrs, ...buildCalls(cdrs) };
}

function buildFeatures(core: Core, { hookClient }: PodEnvironment): Features {
  const capture = buildTrace(core);
  const balancing = buildServerLoad(core);
  const rehoming = buildRehoming(core);
  const switching = buildLegSwap({ ...core, ...rehoming });
  const replacement = buildReplacement({ ...core, ...balancing, ...switching });
  const admission = buildAdmission(core);
  const asking = buildRegistrar({ ...core, ...admission, ...buildHooks(core, hookClient) });
  const dialling = buildDialling({ ...core, ...admission, ...asking, ...balancing });
  const transfers = buildTransfers({
    ...core,
    ...admission,
    ...asking,
    ...dialling,
    ...rehoming,
    ...switching,
  });
  const takers = { ...replacement, ...switching, ...transfers };
  const proxying = buildRequests({ ...core, ...admission, ...asking, ...balancing, ...dialling }, takers);
  return {
    ...admission,
    ...asking,
    ...balancing,
    ...capture,
    ...dialling,
    ...proxying,
    ...rehoming,
    ...takers,
    ...buildDispatch({ ...core, ...admission, ...asking, ...dialling, ...proxying }),
    ...buildRelayMoves({ ...core, ...rehoming }),
    ...buildServerDrain(core),
    ...buildKeepAlive({ ...core, ...rehoming }),
  };
}

async function start(pod: Pod): Promise<void> {
  await pod.wire.start(pod.dispatcher.receive);
  pod.addresses.start();
  pod.timers.start();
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
  await pod.relays.stop();
  pod.cdrs.flush();
}
