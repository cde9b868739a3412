import { LimitReports } from '../base/limit-reports.ts';
import { RefusedCalls } from '../calls/cdr/refused-calls.ts';
import { ClusterAddresses } from '../cluster/cluster-addresses.ts';
import { Peers } from '../cluster/peers.ts';
import { Reconnections } from '../cluster/reconnections.ts';
import { SharedConnections } from '../cluster/shared-connections.ts';
import { Responder } from '../proxying/responder.ts';
import { NextHops } from '../routes/next-hop.ts';
import { fallbackOf, hasFallback } from '../transactions/fallback.ts';
import { Transactions } from '../transactions/transactions.ts';
import { Backlog } from '../transport/backlog.ts';
import { newDns } from '../transport/dns/domain-servers.ts';
import { EndpointNames } from '../transport/dns/endpoint-names.ts';
import type { TargetHosts } from '../transport/dns/target-hosts.ts';
import type { Send } from '../transport/flow.ts';
import { Listeners } from '../transport/listeners.ts';
import type { PodBase } from './pod-base.ts';

/** What sends messages. */
export interface TransportParts {
  addresses: ClusterAddresses;
  backlog: Backlog;
  sharedConnections: SharedConnections;
  listeners: Listeners;
  nextHops: NextHops;
  peers: Peers;
  reconnections: Reconnections;
  targetHosts: TargetHosts;
  refusedCalls: RefusedCalls;
  responder: Responder;
  send: Send;
  transactions: Transactions;
}

/** Builds the parts that need nothing but the base of the pod. */
export function newTransportParts({
  config,
  mesh,
  runtime,
  targetHosts,
  tokens,
  transports,
}: PodBase): TransportParts {
  const { monotonicMs, random, wheel } = runtime;
  const peers = new Peers(mesh, wheel);
  const send: Send = (flow, text, failed) => {
    if (flow.via !== undefined && flow.via !== mesh.pod && peers.emit(flow.via, flow, text)) return;
    // An ACK has no transaction that would repeat it.
    const repeat = (): void => {
      const again = fallbackOf(flow, text);
      if (again) send(again.flow, again.text);
    };
    if (flow.otherwise) process.nextTick(failed ?? repeat);
    // If the pod with that socket is gone, a socket of this pod may still reach the receiver of a response.
    else transports.send(flow, text, failed ?? (hasFallback(flow) ? repeat : undefined));
  };
  const { t1Ms: t1, t2Ms: t2, t4Ms: t4 } = config.sip;
  const transactions = new Transactions(wheel, { t1, t2, t4 }, send, monotonicMs);
  const names = new EndpointNames(newDns(), monotonicMs);
  transactions.noteFailure = names.noteFailure;
  const listeners = new Listeners(config.listeners, random);
  const addresses = new ClusterAddresses(runtime, { listeners, peers, tokens });
  const reconnections = new Reconnections(peers, monotonicMs);
  const refusedCalls = new RefusedCalls(runtime, { config, limitReports: new LimitReports(runtime), mesh });
  return {
    backlog: new Backlog(runtime),
    sharedConnections: new SharedConnections({ connections: transports, peers }, runtime),
    nextHops: new NextHops({
      addresses,
      connections: transports,
      listeners,
      mesh,
      names,
      reconnections,
      targetHosts,
    }),
    responder: new Responder({ random, refusedCalls, send, transactions }),
    addresses,
    targetHosts,
    listeners,
    peers,
    reconnections,
    refusedCalls,
    send,
    transactions,
  };
}
