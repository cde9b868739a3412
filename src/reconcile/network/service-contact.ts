import { formatHostPort } from '../../common/host-port.ts';
import { memoised } from '../../common/memoised.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { listenersByTarget, tableListeners } from '../../schema/routing/called-targets.ts';
import { serviceSuffixOf } from '../../schema/resources/service-contacts.ts';
import type { ClusterTarget, SipClusterSpec } from '../../schema/resources/sip-cluster.ts';
import { OWN_SERVICE } from '../../schema/config/contact-settings.ts';
import type { World } from '../views/world.ts';
import type { Service } from './services.ts';

/** A target whose `contact` is an address: that of the cluster's Service, if it names the Service. */
export function withContactAddress(target: ClusterTarget, world: World): ClusterTarget {
  if (target.contact !== OWN_SERVICE) return target;
  const { listeners } = world.spec;
  const [via] = listenersByTarget(world.spec).get(target.name) ?? tableListeners(world.spec);
  const port = listeners.find(({ name }) => name === via)?.port ?? SIP_PORT;
  return { ...target, contact: formatHostPort(hostOfService(world.cluster, world), port) };
}

/** The last result for each spec, since what is derived from a spec is kept by its identity. */
const lastFor = memoised<SipClusterSpec, { contacts?: string; spec?: SipClusterSpec }>(() => ({}));

/** The spec with an address as the `contact` of each listener that names its Service. */
export function withListenerContacts(world: World): SipClusterSpec {
  const { cluster, spec } = world;
  if (!spec.listeners.some(({ contact }) => contact === OWN_SERVICE)) return spec;
  const listeners = spec.listeners.map((listener) => {
    if (listener.contact !== OWN_SERVICE) return listener;
    const host = hostOfService(cluster + (serviceSuffixOf(listener, spec) ?? ''), world);
    return { ...listener, contact: formatHostPort(host, listener.port) };
  });
  const contacts = listeners.map(({ contact }) => contact).join();
  const last = lastFor(spec);
  if (last.spec === undefined || last.contacts !== contacts) last.spec = { ...spec, listeners };
  last.contacts = contacts;
  return last.spec;
}

/** The cluster IP, because servers on the host network may not resolve the names of Services. The name stands in until there is one. */
function hostOfService(name: string, { observed }: World): string {
  const { metadata, objects = [] } = observed.cluster;
  const service = objects.find(
    (each): each is Service => each.kind === 'Service' && each.metadata.name === name,
  );
  return service?.spec.clusterIP ?? `${name}.${metadata.namespace ?? 'default'}.svc`;
}
