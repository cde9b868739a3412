import { buildAccounts, type AccountServices } from './b2bua/registrar/services.ts';
import { buildAdmission, type AdmissionServices } from './b2bua/admission/services.ts';
import type { HookClient } from './b2bua/hooks/hook-client.ts';
import { buildAsking, type AskingServices } from './b2bua/hooks/services.ts';
import { buildBalancing, type BalancingServices } from './b2bua/server-load/services.ts';
import { buildBase, type PodBasics } from './base/services.ts';
import type { Core } from './calls/core.ts';
import { buildCalls } from './calls/services.ts';
import { buildCapture, type CaptureServices } from './admin/trace/services.ts';
import { buildCdrs } from './cdr/services.ts';
import { buildCluster } from './cluster/services.ts';
import type { MeshView } from './cluster/mesh-view.ts';
import { buildDiagnosis } from './cdr/diagnosis/services.ts';
import { buildInbound, type InboundServices } from './b2bua/dispatch/services.ts';
import { buildMedia } from './media/services.ts';
import type { RelayChannel } from './media/engines/relay-channel.ts';
import { buildPhones } from './routing/location/services.ts';
import {
  buildDialling,
  buildProxying,
  type DiallingServices,
  type ProxyingServices,
} from './b2bua/requests/services.ts';
import { buildRehoming, type RehomingServices } from './calls/rehoming/services.ts';
import { buildRelayMoves, type RelayMovesServices } from './failover/relays/services.ts';
import { buildReplacement, type ReplacementServices } from './failover/server-replacement/services.ts';
import { buildRoutes } from './routing/services.ts';
import { buildServers, type ServersServices } from './failover/server-drain/services.ts';
import { buildSteering, type SteeringServices } from './failover/orders/services.ts';
import { buildSurveys } from './routing/health/services.ts';
import { buildSwitching, type SwitchingServices } from './calls/leg-swap/services.ts';
import { buildTakeover, type TakeoverServices } from './failover/services.ts';
import { buildTransactions } from './transactions/services.ts';
import { buildTransfers } from './b2bua/transfers/services.ts';
import type { TargetHosts } from './transport/dns/target-hosts.ts';
import type { WatchedNames } from './transport/dns/watched-names.ts';
import { buildTransport } from './transport/services.ts';
import type { Sockets } from './transport/sockets.ts';
import { buildUpkeep, type UpkeepServices } from './calls/keep-alive/services.ts';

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
type Features = AccountServices &
  AdmissionServices &
  AskingServices &
  BalancingServices &
  CaptureServices &
  DiallingServices &
  InboundServices &
  ProxyingServices &
  RehomingServices &
  RelayMovesServices &
  ReplacementServices &
  ServersServices &
  SwitchingServices &
  UpkeepServices;

/** The SIP side of a pod: all its services, by name. */
export interface Pod extends Core, Features, TakeoverServices, SteeringServices {
  /** Binds the listeners and accepts calls. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

export function newPod(environment: PodEnvironment): Pod {
  const core = buildCore(environment);
  const features = { ...core, ...buildFeatures(core, environment) };
  const takeover = { ...features, ...buildTakeover(features) };
  const pod: Pod = {
    ...takeover,
    ...buildSteering(takeover),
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
  const phones = { ...transactions, ...buildPhones(transactions) };
  const routes = { ...phones, ...buildRoutes(phones) };
  const media = { ...routes, ...buildMedia(routes, relayChannel), ...buildDiagnosis(routes) };
  const cdrs = { ...media, ...buildSurveys(media), ...buildCdrs(media) };
  return { ...cdrs, ...buildCalls(cdrs) };
}

function buildFeatures(core: Core, { hookClient }: PodEnvironment): Features {
  const capture = buildCapture(core);
  const balancing = buildBalancing(core);
  const rehoming = buildRehoming(core);
  const switching = buildSwitching({ ...core, ...rehoming });
  const replacement = buildReplacement({ ...core, ...balancing, ...switching });
  const admission = buildAdmission(core);
  const asking = buildAccounts({ ...core, ...admission, ...buildAsking(core, hookClient) });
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
  const proxying = buildProxying({ ...core, ...admission, ...asking, ...balancing, ...dialling }, takers);
  return {
    ...admission,
    ...asking,
    ...balancing,
    ...capture,
    ...dialling,
    ...proxying,
    ...rehoming,
    ...takers,
    ...buildInbound({ ...core, ...admission, ...asking, ...dialling, ...proxying }),
    ...buildRelayMoves({ ...core, ...rehoming }),
    ...buildServers(core),
    ...buildUpkeep({ ...core, ...rehoming }),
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
