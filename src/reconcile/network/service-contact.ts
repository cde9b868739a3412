import { formatHostPort } from '../../common/host-port.ts';
import { memoised } from '../../common/memoised.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { without } from '../../common/without.ts';
import { listenersByTarget, tableListeners } from '../../schema/routing/called-targets.ts';
import { serviceSuffixOf } from '../../schema/resources/service-contacts.ts';
import type { ClusterListener, ClusterTarget, SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { OWN_SERVICE } from '../../schema/config/contact-settings.ts';
import type { World } from '../views/world.ts';
import type { Service } from './services.ts';

/** Replaces a target's `contact` that names the cluster's Service with the address of that Service. */
export function withContactAddress(target: ClusterTarget, world: World): ClusterTarget {
  if (target.contact !== OWN_SERVICE) return target;
  const { listeners } = world.spec;
  const [via] = listenersByTarget(world.spec).get(target.name) ?? tableListeners(world.spec);
  const port = listeners.find(({ name }) => name === via)?.port ?? SIP_PORT;
  const { cluster, observed } = world;
  // The DNS name of the Service is used until the Service has a cluster IP.
  const host =
    clusterIpOf(cluster, world) ?? `${cluster}.${observed.cluster.metadata.namespace ?? 'default'}.svc`;
  return { ...target, contact: formatHostPort(host, port) };
}

/**
 * Caches the last result of `withListenerContacts` for each spec. Other caches are keyed by the identity of that
 * result.
 */
const lastFor = memoised<SipClusterSpec, { contacts?: string; spec?: SipClusterSpec }>(() => ({}));

/**
 * Replaces each listener's `contact` that names its Service with the address of that Service. Until the Service has a
 * cluster IP, the listener has no `contact`.
 */
export function withListenerContacts(world: World): SipClusterSpec {
  const { cluster, spec } = world;
  if (!spec.listeners.some(({ contact }) => contact === OWN_SERVICE)) return spec;
  const listeners = spec.listeners.map((listener): ClusterListener => {
    if (listener.contact !== OWN_SERVICE) return listener;
    const host = clusterIpOf(cluster + (serviceSuffixOf(listener, spec) ?? ''), world);
    if (host === undefined) return without(listener, 'contact', 'contactTransports');
    return { ...listener, contact: formatHostPort(host, listener.port) };
  });
  const contacts = listeners.map(({ contact }) => contact).join();
  const last = lastFor(spec);
  if (last.spec === undefined || last.contacts !== contacts) last.spec = { ...spec, listeners };
  last.contacts = contacts;
  return last.spec;
}

/** The cluster IP of a Service. It is preferred to the name, which servers on the host network may not resolve. */
function clusterIpOf(name: string, { observed }: World): string | undefined {
  const { objects = [] } = observed.cluster;
  const service = objects.find(
    (each): each is Service => each.kind === 'Service' && each.metadata.name === name,
  );
  return service?.spec.clusterIP;
}
