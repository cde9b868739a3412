import { listed } from './listed.ts';
import { ownServices, wantedServices, type Service } from '../network/services.ts';
import { met, unmet, type Finding } from './status.ts';
import type { World } from '../views/world.ts';

const MIXED =
  'it has UDP and TCP ports, which many providers refuse: give each protocol a Service (service.protocols, services)';

/** Whether the load balancers have addresses; undefined if the spec has none. */
export function loadBalancerFinding(world: World): Finding | undefined {
  const wanted = wantedServices(world).filter(({ spec }) => spec.type === 'LoadBalancer');
  if (wanted.length === 0) return undefined;
  const own = ownServices(world);
  const states = wanted.map((service) => {
    const { name } = service.metadata;
    const live = own.find(({ metadata }) => metadata.name === name);
    return { name, addresses: addressesOf(live), problem: problemOf(service, live, world) };
  });
  const problems = states.flatMap(({ problem }) => problem ?? []);
  if (problems.length > 0) return unmet('LoadBalancerPending', problems.join('. '));
  return met(states.map(({ name, addresses }) => `Service ${name} has ${listed(addresses)}`).join('; '));
}

/** Whether a Service is a load balancer that does not work yet, or not on all ports. */
export function isPendingLoadBalancer(service: Service): boolean {
  return (
    service.spec.type === 'LoadBalancer' &&
    (addressesOf(service).length === 0 || portErrors(service).length > 0)
  );
}

function problemOf(wanted: Service, live: Service | undefined, { observed }: World): string | undefined {
  if (live?.spec.type === 'LoadBalancer' && !isPendingLoadBalancer(live)) return undefined;
  const { name } = wanted.metadata;
  const errors = portErrors(live);
  const isMixed = new Set(wanted.spec.ports?.map(({ protocol }) => protocol)).size > 1;
  const what = errors.length === 0 ? 'has no address' : `fails on ${listed(errors)}`;
  const warning = observed.serviceWarnings?.[name];
  return [
    `the load balancer of Service ${name} ${what}`,
    ...(warning === undefined ? [] : [`its provider reports ${warning}`]),
    ...(isMixed ? [MIXED] : []),
  ].join('; ');
}

function addressesOf(service: Service | undefined): string[] {
  return (service?.status?.loadBalancer?.ingress ?? []).flatMap(({ hostname, ip }) => ip ?? hostname ?? []);
}

function portErrors(service: Service | undefined): string[] {
  return (service?.status?.loadBalancer?.ingress ?? [])
    .flatMap(({ ports = [] }) => ports)
    .flatMap(({ error, port, protocol }) =>
      error === undefined ? [] : [`${protocol} port ${port} (${error})`],
    );
}
