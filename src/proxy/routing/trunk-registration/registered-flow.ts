import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import type { ReachTable } from '../../cluster/reach/reach-table.ts';
import type { Flow } from '../../transport/flow.ts';
import type { Wire } from '../../transport/wire.ts';
import type { Servers } from '../targets/servers.ts';

export interface RegisteredFlowParts {
  readonly config: ProxyConfig;
  readonly reach: ReachTable;
  readonly servers: Servers;
  readonly wire: Wire;
}

/** Sends a packet along the flow of a registration, so that no NAT or firewall forgets it: an OPTIONS, or an empty line if the server gets no checks. */
export function keepFlowOpen({ config, reach, servers, wire }: RegisteredFlowParts, flow: Flow): void {
  const prober = servers.probes.at(reach.listedAt(flow));
  const isSameFlow = prober?.row.dependency.flow?.listener === flow.listener;
  if (isSameFlow && config.rehoming.checkTargets !== false) prober.check();
  else wire.keepAlive(flow);
}
