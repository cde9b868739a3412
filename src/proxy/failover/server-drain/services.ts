import type { ProxyMetrics } from '../../base/metrics.ts';
import type { Core } from '../../calls/core.ts';
import type { Servers } from '../../routing/targets/servers.ts';
import { DrainWaits } from './drain-waits.ts';
import { RestartChecks } from './restart-checks.ts';

/** The drains and restarts of the servers behind the pods. */
export interface ServerDrainServices {
  readonly drainWaits: DrainWaits;
}

export function buildServerDrain(given: Core): ServerDrainServices {
  const { runtime, servers } = given;
  const drainWaits = new DrainWaits(runtime, given);
  runtime.metrics.onScrape(() => {
    sampleServers(runtime.metrics, servers);
  });
  new RestartChecks(runtime, given);
  return { drainWaits };
}

/** Sets the gauges of the servers that the pod knows now. A call counts on one pod only, so that sums over pods are right. */
function sampleServers({ serverCalls, serverState }: ProxyMetrics, servers: Servers): void {
  serverCalls.reset();
  serverState.reset();
  for (const { fullName: address, ownCalls, state, target } of servers.values()) {
    serverCalls.set({ target, address }, ownCalls);
    serverState.set({ target, address, state }, 1);
  }
}
