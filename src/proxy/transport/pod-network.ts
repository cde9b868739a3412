import type { ProxyConfig } from '../../schema/proxy-config.ts';
import { LimitReports } from '../base/limit-reports.ts';
import type { Runtime } from '../base/runtime.ts';
import { ListenerTls } from './listener-tls.ts';
import type { AddressAssignment } from './listeners.ts';
import type { TargetTls } from './target-tls.ts';
import { DEFAULT_TCP_LIMITS, type TransportEvents } from './tcp-listener.ts';
import { Transports, type BoundListener } from './transports.ts';

/** The real sockets of a pod, with what else decides whether they can be used. */
export interface PodNetwork {
  readonly assignment: AddressAssignment;
  readonly targetTls: TargetTls;
  readonly transports: Transports;
}

/** The sockets of the listeners in a config, not bound yet. */
export function newTransports(
  { limits, listeners, sip }: ProxyConfig,
  runtime: Runtime,
  targetTls: TargetTls,
): Transports {
  const bound = listeners.map(({ tls, ...listener }): BoundListener => ({
    ...listener,
    tls: tls && new ListenerTls(tls, runtime),
    targetTls,
  }));
  const limitReports = new LimitReports(runtime);
  const events: TransportEvents = {
    drop: (reason) => {
      limitReports.drop(reason);
    },
    limit: (reason, address) => {
      limitReports.add(reason, address);
    },
    refused: (reason, address, error) => {
      limitReports.refuse(reason, address, error);
    },
    unconnected: (address, error) => {
      limitReports.unconnected(address, error);
    },
  };
  const { connections, connectionsPerSource } = limits;
  const tcpLimits = { ...DEFAULT_TCP_LIMITS, connections, connectionsPerSource };
  return new Transports(bound, events, tcpLimits, sip.batchDelayMs);
}
