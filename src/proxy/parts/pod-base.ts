import type { ProxyConfig } from '../../schema/proxy-config.ts';
import type { TokenKeys } from '../base/keys.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { RelayChannel } from '../media/relay-client.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';
import type { Sockets } from '../transport/sockets.ts';

/** What a pod is built on. */
export interface PodBase {
  readonly config: ProxyConfig;
  readonly mesh: MeshView;
  readonly relayClient: RelayChannel;
  readonly runtime: Runtime;
  readonly targetHosts: TargetHosts;
  readonly tokens: TokenKeys;
  readonly transports: Sockets;
  /** Called when the pod's report may have changed. */
  readonly touchReport: () => void;
}
