import { isPlainObject } from '../common/plain-object.ts';
import { lastValidSpec, type SipCluster } from '../schema/resources/sip-cluster.ts';
import { numbers } from '../schema/routing/number-settings.ts';

/** Cached results. The caches replace objects and never change them. */
const known = new WeakMap<SipCluster, ReadonlySet<string>>();

/** The ConfigMaps of the number tables in the current spec and in the last valid one, as `namespace/name`. */
export function tableConfigMaps(cluster: SipCluster): ReadonlySet<string> {
  const { metadata, spec, status } = cluster;
  const keys =
    known.get(cluster) ??
    new Set(
      [spec, lastValidSpec(status)].flatMap(namesIn).map((name) => `${metadata.namespace ?? ''}/${name}`),
    );
  known.set(cluster, keys);
  return keys;
}

/** Reads no more of a spec than it needs, since a spec may have thousands of routes. */
function namesIn(spec: unknown): readonly string[] {
  const routes = isPlainObject(spec) ? spec['routes'] : undefined;
  return (Array.isArray(routes) ? routes : []).flatMap(
    (route) =>
      (isPlainObject(route) ? numbers.schema.sanitise(route['numbers'])?.configMaps : undefined) ?? [],
  );
}
