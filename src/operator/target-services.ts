import { memoised } from '../common/memoised.ts';
import { parsedSpec, parsedSpecInForce } from '../schema/resources/parsed-specs.ts';
import type { SipCluster } from '../schema/resources/sip-cluster.ts';
import { serviceKey } from '../reconcile/config/target-addresses.ts';

/** The Services of a cluster's targets, as `namespace/name`. */
interface Services {
  all: ReadonlySet<string>;
  relays: ReadonlySet<string>;
}

/**
 * Memoises `readServices` by the identity of the SipCluster. That is safe, because the caches replace objects and never
 * change them.
 */
const servicesOf = memoised(readServices);

/** Services of the targets in the current spec and in the last valid one, as `namespace/name`. */
export function targetServices(cluster: SipCluster): ReadonlySet<string> {
  return servicesOf(cluster).all;
}

/** The Services of targets whose endpoints are media relays. */
export function relayServices(cluster: SipCluster): ReadonlySet<string> {
  return servicesOf(cluster).relays;
}

function readServices({ metadata: { namespace = '' }, spec, status }: SipCluster): Services {
  const parsed = parsedSpec(spec, status);
  const targets = [...(parsed.ok ? parsed.value.targets : []), ...(parsedSpecInForce(status)?.targets ?? [])];
  const keysOf = (some: typeof targets): Set<string> =>
    new Set(some.flatMap(({ service }) => (service === undefined ? [] : [serviceKey(service, namespace)])));
  return { all: keysOf(targets), relays: keysOf(targets.filter((each) => each.mediaRelays !== undefined)) };
}
