import type { ProxyMetrics } from '../base/metrics.ts';
import type { Servers } from '../routes/servers.ts';

/** Sets the gauges of the servers that the pod knows now. A call counts on one pod only, so that sums over pods are right. */
export function sampleServers({ serverCalls, serverState }: ProxyMetrics, servers: Servers): void {
  serverCalls.reset();
  serverState.reset();
  for (const { fullName: address, ownCalls, state, target } of servers.values()) {
    serverCalls.set({ target, address }, ownCalls);
    serverState.set({ target, address, state }, 1);
  }
}
