import { formatHostPort } from '../../common/host-port.ts';
import { SIP_PORT } from '../../common/transport.ts';
import { listenersByTarget, tableListeners } from '../../schema/routing/called-targets.ts';
import type { ClusterTarget } from '../../schema/resources/sip-cluster.ts';
import { OWN_SERVICE } from '../../schema/routing/target-contact.ts';
import type { World } from '../views/world.ts';
import type { Service } from './services.ts';

/** A target whose `contact` is an address: that of the cluster's Service, if it names the Service. */
export function withContactAddress(target: ClusterTarget, world: World): ClusterTarget {
  if (target.contact !== OWN_SERVICE) return target;
  const { listeners } = world.spec;
  const [via] = listenersByTarget(world.spec).get(target.name) ?? tableListeners(world.spec);
  const port = listeners.find(({ name }) => name === via)?.port ?? SIP_PORT;
  return { ...target, contact: formatHostPort(hostOfService(world), port) };
}

/** The cluster IP, because servers on the host network may not resolve the names of Services. The name stands in until there is one. */
function hostOfService({ cluster, observed }: World): string {
  const { metadata, objects = [] } = observed.cluster;
  const service = objects.find(
    (each): each is Service => each.kind === 'Service' && each.metadata.name === cluster,
  );
  return service?.spec.clusterIP ?? `${cluster}.${metadata.namespace ?? 'default'}.svc`;
}
