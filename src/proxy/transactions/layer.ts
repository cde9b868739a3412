import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { TimerConfig } from '../../sip/index.ts';
import type { BaseLayer } from '../base/layer.ts';
import type { ClusterLayer } from '../cluster/layer.ts';
import type { Send } from '../transport/flow.ts';
import type { TransportLayer } from '../transport/layer.ts';
import { ConfirmedSources } from './confirmed-sources.ts';
import { LargeRequests } from './large-requests.ts';
import { PausedServers } from './paused-servers.ts';
import { newSend } from './send.ts';
import { Transactions } from './transactions.ts';

/** Sends messages, and repeats them until they are answered (RFC 3261 §17). */
export interface TransactionsLayer {
  readonly paused: PausedServers;
  /** For what has no transaction: a stateless response, or the ACK of a 2xx. */
  readonly send: Send;
  readonly table: Transactions;
}

interface Below {
  readonly base: BaseLayer;
  readonly transport: TransportLayer;
  readonly cluster: ClusterLayer;
}

export function newTransactionsLayer({ base, transport, cluster }: Below): TransactionsLayer {
  const send = newSend({
    gateways: cluster.gateways,
    listeners: transport.listeners,
    mesh: cluster.mesh,
    metrics: base.runtime.metrics,
    peers: cluster.peers,
    stalled: cluster.stalled,
    wire: transport.wire,
  });
  const paused = new PausedServers(base.runtime, transport.targetHosts);
  const { connections, knownTargets, listeners } = transport;
  const largeRequests = new LargeRequests(base.runtime, {
    connections,
    gateways: cluster.gateways,
    knownTargets,
    listeners,
    send,
  });
  const table = new Transactions(base.runtime, {
    confirmed: new ConfirmedSources(transport.named, base.runtime.monotonicMs),
    largeRequests,
    noteFailure: (flow, unavailable) => {
      transport.names.noteFailure(flow);
      if (unavailable) paused.note(flow, unavailable);
    },
    send,
    timers: timersOf(base.config),
  });
  base.live.onChange(['sip'], (config) => {
    table.timers = timersOf(config);
  });
  cluster.inbox.on('unsent', (_from, { key }) => {
    // Messages of that pod may wait in the backlog, and this must not overtake them.
    transport.backlog.append(() => {
      table.unsent(key);
    });
  });
  return {
    paused,
    send: (flow, text, failed) => {
      if (flow.transport === 'UDP' && text.startsWith('ACK ')) largeRequests.acknowledge(flow, text);
      else send(flow, text, failed);
    },
    table,
  };
}

function timersOf({ sip }: Pick<ProxyConfig, 'sip'>): TimerConfig {
  return { t1: sip.t1Ms, t2: sip.t2Ms, t4: sip.t4Ms };
}
