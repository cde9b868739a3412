import { isIPv4, isIPv6 } from '../../common/ip-address.ts';
import type { ClusterProblem } from '../../schema/reports/listed-problem.ts';
import { OWN_SERVICE } from '../../schema/config/contact-settings.ts';
import type { ClusterTarget } from '../../schema/resources/sip-cluster.ts';
import { listenersByTarget } from '../../schema/routing/called-targets.ts';
import { isAmong, isHostName, mayNameService } from '../network/inner-addresses.ts';
import { ownServices } from '../network/services.ts';
import type { World } from '../views/world.ts';
import { problemOfOperator } from './operator-problem.ts';

/**
 * The prefix lengths of the largest ranges of cluster IPs that Kubernetes has long allowed, by IP family. They serve as
 * an estimate, because the operator cannot read the actual range.
 */
const SERVICE_PREFIX = { 4: 12, 6: 108 };

/** A problem for each target whose servers get a cluster IP in Contact, although they run outside Kubernetes. */
export function outsideTargetProblems(world: World): ClusterProblem[] {
  return world.spec.targets.flatMap((target) => {
    const outside = addressesWithClusterIp(target, world).find((address) => isOutside(address, world));
    if (outside === undefined) return [];
    const what = `target ${target.name} gets a cluster IP in Contact, but its server ${outside} is outside the Kubernetes cluster`;
    return problemOfOperator({ kind: 'ContactInsideCluster', subject: `target ${target.name}`, what }, world);
  });
}

function addressesWithClusterIp({ addresses, contact, name }: ClusterTarget, { spec }: World): string[] {
  if (contact !== undefined) return contact === OWN_SERVICE ? addresses.map(({ address }) => address) : [];
  const transports = spec.listeners
    .filter((each) => each.contact === OWN_SERVICE && listenersByTarget(spec).get(name)?.has(each.name))
    .flatMap(({ contactTransports = ['UDP'] }) => contactTransports);
  return addresses.filter(({ transport }) => transports.includes(transport)).map(({ address }) => address);
}

/**
 * Whether an address is certainly outside Kubernetes. False if it may be inside, and for all IP addresses while the
 * operator cannot read nodes.
 */
function isOutside(address: string, world: World): boolean {
  if (isHostName(address)) return !mayNameService(address);
  const { nodes } = world.observed;
  const ofServices = ownServices(world)
    .map(({ spec }) => spec.clusterIP ?? '')
    .filter((each) => isIPv4(each) || isIPv6(each))
    .map((each) => `${each}/${SERVICE_PREFIX[isIPv4(each) ? 4 : 6]}`);
  if (nodes.length === 0 || ofServices.length === 0) return false;
  const inner = [...ofServices, ...nodes.flatMap(({ networks = [] }) => networks)];
  return !isAmong(inner, address);
}
