import { newAdmissionLayer } from './admission/layer.ts';
import type { HookClient } from './asking/hook-client.ts';
import { newAskingLayer } from './asking/layer.ts';
import { newBalancingLayer } from './balancing/layer.ts';
import { newBaseLayer, type PodBasics } from './base/layer.ts';
import { newCallsLayer } from './calls/layer.ts';
import { newCaptureLayer } from './capture/layer.ts';
import { newClusterLayer } from './cluster/layer.ts';
import type { MeshView } from './cluster/mesh-view.ts';
import { newInboundLayer } from './inbound/layer.ts';
import { newMediaLayer } from './media/layer.ts';
import type { RelayChannel } from './media/engines/relay-channel.ts';
import { newPhonesLayer } from './phones/layer.ts';
import { newProxyingLayer } from './proxying/layer.ts';
import { newRehomingLayer } from './rehoming/layer.ts';
import { newRelayMovesLayer } from './relay-moves/layer.ts';
import { newReplacementLayer } from './replacement/layer.ts';
import { newRoutesLayer } from './routes/layer.ts';
import { newServersLayer } from './servers/layer.ts';
import { newSteeringLayer, type SteeringLayer } from './steering/layer.ts';
import type { Features } from './takeover/features.ts';
import { newTakeoverLayer } from './takeover/layer.ts';
import { newTransactionsLayer } from './transactions/layer.ts';
import { newTransfersLayer } from './transfers/layer.ts';
import type { TargetHosts } from './transport/dns/target-hosts.ts';
import { newTransportLayer } from './transport/layer.ts';
import type { Sockets } from './transport/sockets.ts';
import { newUpkeepLayer } from './upkeep/layer.ts';

/** What a pod has of the world around it. A simulation brings its own. */
export interface PodEnvironment extends PodBasics {
  /** If left out, hooks are reached over HTTP. */
  readonly hookClient?: HookClient | undefined;
  readonly mesh: MeshView;
  readonly relayChannel: RelayChannel;
  readonly sockets: Sockets;
  readonly targetHosts: TargetHosts;
}

/** The SIP side of a pod: the services of all its layers, by name. */
export interface Pod extends SteeringLayer {
  /** Binds the listeners and accepts calls. */
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** Builds the layers, lowest first. Each adds its services to those that it gets. */
export function newPod(environment: PodEnvironment): Pod {
  const { hookClient, mesh, relayChannel, sockets, targetHosts } = environment;
  const transport = newTransportLayer(newBaseLayer(environment), sockets, targetHosts);
  const transactions = newTransactionsLayer(newClusterLayer(transport, mesh));
  const media = newMediaLayer(newRoutesLayer(newPhonesLayer(transactions)), relayChannel);
  const core = newBalancingLayer(newCaptureLayer(newCallsLayer(media)));
  const rehoming = newRehomingLayer(core);
  const replacement = newReplacementLayer(rehoming);
  const proxying = newProxyingLayer(newAskingLayer(newAdmissionLayer(core), hookClient), replacement);
  const features: Features = {
    ...newInboundLayer(proxying),
    ...newRelayMovesLayer(rehoming),
    ...newServersLayer(core),
    ...newUpkeepLayer(rehoming),
    ...newTransfersLayer({ ...proxying, ...replacement }),
  };
  const pod = newSteeringLayer(newTakeoverLayer(features));
  return { ...pod, start: () => start(pod), stop: () => stop(pod) };
}

async function start(pod: SteeringLayer): Promise<void> {
  await pod.wire.start(pod.dispatcher.receive);
  pod.addresses.start();
  pod.timers.start();
  pod.relays.start(pod.config.targets);
  pod.targets.start(pod.config);
  pod.targetRegistrations.start();
}

async function stop(pod: SteeringLayer): Promise<void> {
  pod.targets.stop();
  pod.targetRegistrations.stop();
  pod.backlog.flush();
  // The last batch of messages may end calls, and the CDRs of those may wait for a media relay.
  await pod.wire.close();
  await pod.relays.stop();
  pod.cdrs.flush();
}
