import { lastValidSpec, parseSipClusterSpec, type SipCluster } from '../schema/sip-cluster.ts';
import { serviceKey } from '../reconcile/target-addresses.ts';

/** Cached results. The caches replace objects and never change them. */
const known = new WeakMap<SipCluster, ReadonlySet<string>>();

/** Services of the targets in the current spec and in the last valid one, as `namespace/name`. */
export function targetServices(cluster: SipCluster): ReadonlySet<string> {
  const found = known.get(cluster) ?? readServices(cluster);
  known.set(cluster, found);
  return found;
}

function readServices({ metadata: { namespace = '' }, spec, status }: SipCluster): ReadonlySet<string> {
  const specs = [spec, lastValidSpec(status)].flatMap((written) => {
    const parsed = written === undefined ? undefined : parseSipClusterSpec(written, written);
    return parsed?.ok === true ? [parsed.value] : [];
  });
  const services = specs.flatMap(({ targets }) =>
    targets.flatMap(({ service }) => (service === undefined ? [] : [serviceKey(service, namespace)])),
  );
  return new Set(services);
}
