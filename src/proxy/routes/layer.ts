import type { Steps } from '../../common/steps.ts';
import { TimeSlices } from '../../runtime/time-slices.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { BaseLayer } from '../base/layer.ts';
import type { ClusterLayer } from '../cluster/layer.ts';
import type { TransactionsLayer } from '../transactions/layer.ts';
import type { TransportLayer } from '../transport/layer.ts';
import { Balancer } from './balancer.ts';
import { Challenges } from './challenges.ts';
import { Credentials } from './credentials.ts';
import { Destinations } from './destinations.ts';
import { KeyPlaces } from './key-places.ts';
import { NextHops } from './next-hop.ts';
import { RouteTable } from './routes.ts';
import { TargetRegistrations } from './target-registrations.ts';
import { Targets } from './targets.ts';

/** Where requests go: routes, targets and next hops, and what the pod needs to be known at a target. */
export interface RoutesLayer {
  readonly balancer: Balancer;
  readonly challenges: Challenges;
  readonly credentials: Credentials;
  readonly destinations: Destinations;
  readonly keyPlaces: KeyPlaces;
  readonly nextHops: NextHops;
  readonly table: RouteTable;
  readonly targetRegistrations: TargetRegistrations;
  readonly targets: Targets;
}

interface Below {
  readonly base: BaseLayer;
  readonly transport: TransportLayer;
  readonly cluster: ClusterLayer;
  readonly transactions: TransactionsLayer;
}

export function newRoutesLayer({ base, transport, cluster, transactions }: Below): RoutesLayer {
  const { config, limitReports, runtime, sites, touchReport } = base;
  const { connections, knownTargets, listeners, named, names, targetHosts } = transport;
  const { addresses, mesh, reconnections, registered, shards } = cluster;
  const credentials = new Credentials(runtime, config.targets, targetHosts);
  const nextHops = new NextHops({
    addresses,
    connections,
    gateways: cluster.gateways,
    knownTargets,
    limitReports,
    listeners,
    mesh,
    named,
    names,
    reconnections,
    targetHosts,
  });
  const { paused, table: sender } = transactions;
  const targets = new Targets(runtime, {
    listeners,
    mesh,
    paused,
    registered,
    sites,
    targetHosts,
    transactions: sender,
  });
  targetHosts.followServers((address) => targets.servers.at(address));
  const keyPlaces = new KeyPlaces(targets.servers, runtime.monotonicMs);
  const balancer = new Balancer({ keyPlaces, paused, servers: targets.servers, sites });
  const layer: RoutesLayer = {
    balancer,
    challenges: newChallenges(cluster, runtime.monotonicMs),
    credentials,
    destinations: new Destinations({ addresses, balancer, nextHops, paused, targets }),
    keyPlaces,
    nextHops,
    table: new RouteTable(config),
    targetRegistrations: new TargetRegistrations(runtime, {
      addresses,
      config,
      connections,
      credentials,
      listeners,
      mesh,
      registered,
      shards,
      sites,
      targetHosts,
      touchReport,
      transactions: sender,
    }),
    targets,
  };
  followConfig(layer, base);
  return layer;
}

function newChallenges({ inbox, peers }: ClusterLayer, nowMs: () => number): Challenges {
  const challenges = new Challenges(peers, nowMs);
  inbox.on('challenged', (_from, { key, tried }) => {
    challenges.learn(key, tried);
  });
  return challenges;
}

function followConfig(
  { credentials, table, targetRegistrations, targets }: RoutesLayer,
  { live, runtime }: BaseLayer,
): void {
  const slices = new TimeSlices(runtime.wheel, runtime.monotonicMs);
  function* replaceRouting(routing: Pick<ProxyConfig, 'routes' | 'servers' | 'targets'>): Steps<void> {
    yield* table.replaceInSteps(routing);
    targets.replace(routing);
  }
  live.onChange(['routes', 'targets'], (routing) => {
    slices.add(replaceRouting(routing));
  });
  live.onChange(['servers', 'sites'], () => {
    targets.replace(live.current);
  });
  live.follow(['servers'], ({ servers }) => {
    targets.servers.setCordoned(servers?.cordoned ?? []);
  });
  live.onChange(['targets'], (config) => {
    credentials.replace(config.targets);
  });
  live.onChange(['shards', 'targets'], (config) => {
    targetRegistrations.replace(config.targets);
  });
}
