import type { Steps } from '../../common/steps.ts';
import { TimeSlices } from '../../runtime/time-slices.ts';
import type { ProxyConfig } from '../../schema/config/proxy-config.ts';
import type { BaseServices } from '../base/services.ts';
import type { ClusterServices } from '../cluster/services.ts';
import type { LocationServices } from './location/services.ts';
import type { TransactionsServices } from '../transactions/services.ts';
import type { TransportServices } from '../transport/services.ts';
import { Balancer } from './balancer/balancer.ts';
import { Challenges } from './targets/challenges.ts';
import { Credentials } from './targets/credentials.ts';
import { Destinations } from './destinations.ts';
import { KeyPlaces } from './balancer/key-places.ts';
import { NextHops } from './next-hop/next-hop.ts';
import { RouteTable } from './routes/routes.ts';
import type { Servers } from './targets/servers.ts';
import { TargetRegistrations } from './trunk-registration/target-registrations.ts';
import { Targets } from './targets/targets.ts';

/** Where requests go: routes, targets and next hops, and what the pod needs to be known at a target. */
export interface RoutingServices {
  readonly balancer: Balancer;
  readonly challenges: Challenges;
  readonly credentials: Credentials;
  readonly destinations: Destinations;
  readonly keyPlaces: KeyPlaces;
  readonly nextHops: NextHops;
  readonly routes: RouteTable;
  readonly servers: Servers;
  readonly targetRegistrations: TargetRegistrations;
  readonly targets: Targets;
}

type Given = BaseServices & TransportServices & ClusterServices & TransactionsServices & LocationServices;

export function buildRouting(given: Given): RoutingServices {
  const { config, inbox, monotonicMs, messenger, runtime, targetHosts } = given;
  const credentials = new Credentials(runtime, config.targets, targetHosts);
  const nextHops = new NextHops(given);
  const targets = new Targets(runtime, given);
  const { servers } = targets;
  targetHosts.followServers((address) => servers.at(address));
  const keyPlaces = new KeyPlaces(servers, monotonicMs);
  const balancer = new Balancer({ ...given, keyPlaces, servers });
  const parts = { ...given, balancer, credentials, keyPlaces, nextHops, servers, targets };
  const services: Given & RoutingServices = {
    ...parts,
    challenges: new Challenges(messenger, monotonicMs),
    destinations: new Destinations(parts),
    routes: new RouteTable(
      config,
      (request, flow) => given.knownTargets.senderOf(request, flow),
      (listener) => given.accounts.settingsAt(listener) !== undefined,
    ),
    targetRegistrations: new TargetRegistrations(runtime, parts),
  };
  inbox.on('challenged', (_from, { key, tried }) => {
    services.challenges.learn(key, tried);
  });
  servers.onChange(({ target }) => {
    services.targetRegistrations.followServers(target);
  });
  followSilence(services);
  followReach(services);
  followRegistrations(services);
  followConfig(services);
  return services;
}

/** A name whose servers do not answer is looked up again. */
function followSilence({ servers, targetHosts, transactions }: Given & RoutingServices): void {
  transactions.silent.onSilence(({ address }) => {
    targetHosts.noteSilence(address);
  });
  servers.onChange(({ address, state }) => {
    if (state === 'lost' || state === 'unready') targetHosts.noteSilence(address);
  });
}

function followReach({ live, mesh, reach, servers }: Given & RoutingServices): void {
  const resume = servers.probes.resumeChecks.bind(servers.probes);
  mesh.onAlive(resume);
  live.onChange(['rehoming'], resume);
  reach.onChange((key) => {
    servers.probes.review(reach.get(key));
  });
}

function followRegistrations(services: Given & RoutingServices): void {
  const { knownTargets, mesh, registered, servers, targetRegistrations } = services;
  mesh.onDeath(targetRegistrations.update.bind(targetRegistrations));
  registered.onNewHolder((target) => {
    const registration = registered.of({
      target,
      account: knownTargets.named(target)?.register?.address ?? '',
    });
    const server = registration?.pod === mesh.pod ? servers.get(target, registration) : undefined;
    for (const row of server ? servers.probes.rowsOf(server) : []) servers.probes.at(row)?.noteAdmission();
    targetRegistrations.update();
  });
}

function followConfig(services: Given & RoutingServices): void {
  const { credentials, live, routes, runtime, targetRegistrations, targets, siteReach } = services;
  const slices = new TimeSlices(runtime.wheel, runtime.monotonicMs);
  function* replaceRouting(routing: Pick<ProxyConfig, 'routes' | 'servers' | 'targets'>): Steps<void> {
    yield* routes.replaceInSteps(routing);
    targets.replace(routing);
  }
  live.onChange(['routes', 'targets'], (routing) => {
    slices.add(replaceRouting(routing));
  });
  const relist = (): void => {
    targets.replace(live.current);
  };
  live.onChange(['servers'], relist);
  siteReach.onChange(relist);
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
