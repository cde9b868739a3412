import { TimeSlices } from '../../runtime/time-slices.ts';
import type { BaseServices } from '../base/services.ts';
import { Backlog } from './backlog.ts';
import { EndpointNames } from './dns/endpoint-names.ts';
import { newDns } from './dns/name-servers.ts';
import { SourceHosts } from './dns/source-hosts.ts';
import type { TargetHosts } from './dns/target-hosts.ts';
import type { WatchedNames } from './dns/watched-names.ts';
import { KnownTargets } from './known-targets.ts';
import { Listeners } from './listeners.ts';
import { NamedSources } from './named-sources.ts';
import type { SipConnections, Sockets } from './sockets.ts';
import { TranslatedFlows } from './translated-flows.ts';
import { Wire } from './wire.ts';

/** The sockets of this pod, and the addresses of names. */
export interface TransportServices {
  readonly backlog: Backlog;
  readonly connections: SipConnections;
  readonly hostNames: WatchedNames;
  readonly knownTargets: KnownTargets;
  readonly listeners: Listeners;
  readonly named: NamedSources;
  readonly names: EndpointNames;
  readonly sourceHosts: SourceHosts;
  readonly targetHosts: TargetHosts;
  readonly translatedFlows: TranslatedFlows;
  readonly wire: Wire;
}

export function buildTransport(
  given: BaseServices,
  sockets: Sockets,
  { hostNames, targetHosts }: Pick<TransportServices, 'hostNames' | 'targetHosts'>,
): TransportServices {
  const { config, live, runtime, sites } = given;
  targetHosts.followSites(sites);
  const knownTargets = new KnownTargets(targetHosts, config);
  live.onChange(['routes', 'sites', 'targets'], (routing) => {
    knownTargets.replace(routing);
  });
  live.follow(['sites', 'targets'], ({ targets }) => {
    targetHosts.replace(targets.filter(({ mediaRelays }) => mediaRelays === undefined));
  });
  const listeners = new Listeners(config.listeners, runtime.random);
  const sourceHosts = new SourceHosts(hostNames);
  const named = new NamedSources(config.listeners, targetHosts, sourceHosts, knownTargets);
  const slices = new TimeSlices(runtime.wheel, runtime.monotonicMs);
  live.onChange(['listeners'], (changed) => {
    listeners.replace(changed.listeners);
    slices.add(named.replaceInSteps(changed.listeners));
  });
  return {
    backlog: new Backlog(runtime),
    connections: sockets,
    hostNames,
    knownTargets,
    listeners,
    named,
    names: new EndpointNames(newDns(), runtime.monotonicMs, () => {
      runtime.metrics.dnsFailures.inc({ of: 'endpoint' });
    }),
    sourceHosts,
    targetHosts,
    translatedFlows: new TranslatedFlows(targetHosts, runtime.wallMs),
    wire: new Wire(runtime, sockets),
  };
}
