import { DEFAULT_CONNECTIONS } from '../../common/transport.ts';
import type { Descriptors } from '../../runtime/descriptors.ts';
import type { MemoryBudget } from '../../runtime/memory-budget.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import { LimitReports } from '../base/limit-reports.ts';
import type { LiveConfig } from '../base/live-config.ts';
import type { Runtime } from '../base/runtime.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import { floatingAddressOf } from './floating-socket.ts';
import type { BoundListener } from './handshakes.ts';
import { ListenerTls } from './listener-tls.ts';
import type { AddressAssignment } from './listeners.ts';
import type { TargetTls } from './target-tls.ts';
import { DEFAULT_TCP_LIMITS, idleInUseMsFor, type TcpLimits } from './tcp-limits.ts';
import { Transports } from './transports.ts';

/** The real sockets of a pod, with what else decides whether they can be used. */
export interface PodNetwork {
  readonly assignment: AddressAssignment;
  readonly descriptors: Descriptors;
  readonly targetTls: TargetTls;
  readonly transports: Transports;
}

interface TransportParts {
  readonly descriptors: Descriptors;
  readonly memory: MemoryBudget;
  readonly targetHosts: TargetHosts;
  readonly targetTls: TargetTls;
}

/** The sockets of the listeners in a config, not bound yet. */
export function newTransports(
  { calls, limits, listeners, managed, sip }: ProxyConfig,
  runtime: Runtime,
  { descriptors, memory, targetHosts, targetTls }: TransportParts,
): Transports {
  const bound = listeners.map(({ tls, ...listener }): BoundListener => ({
    ...listener,
    floating: managed ? undefined : floatingAddressOf(listener),
    tls: new ListenerTls(tls, runtime),
    targetTls,
    names: targetHosts,
  }));
  const isTarget = (address: string): boolean => targetHosts.has(address);
  return new Transports(bound, new LimitReports(runtime), tcpLimitsOf({ calls, limits }), {
    batchDelayMs: sip.batchDelayMs,
    descriptors,
    isTarget,
    memory,
  });
}

/** Makes the sockets follow the config in force. */
export function followNetworkSettings({ targetTls, transports }: PodNetwork, live: LiveConfig): void {
  live.onChange(['listeners'], ({ listeners }) => {
    transports.adjust(listeners);
  });
  live.onChange(['calls', 'limits'], (config) => {
    transports.setLimits(tcpLimitsOf(config));
  });
  live.onChange(['sip'], ({ sip }) => {
    transports.setBatchDelay(sip.batchDelayMs);
  });
  live.onChange(['targets'], ({ targets }) => void targetTls.replace(targets));
}

function tcpLimitsOf({ calls, limits }: Pick<ProxyConfig, 'calls' | 'limits'>): TcpLimits {
  const { connections, connectionsPerSource } = limits;
  const idleInUseMs = idleInUseMsFor(calls.maxDurationMs);
  // The API server writes the default into each SipCluster, so only another number is known to be a user's decision.
  const connectionBytes = connections === DEFAULT_CONNECTIONS ? undefined : Infinity;
  return { ...DEFAULT_TCP_LIMITS, connectionBytes, connections, connectionsPerSource, idleInUseMs };
}
