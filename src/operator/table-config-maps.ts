import { memoised } from '../common/memoised.ts';
import { fieldIn } from '../common/plain-object.ts';
import { lastValidSpec, type SipCluster } from '../schema/resources/sip-cluster.ts';
import { numbers } from '../schema/routing/number-settings.ts';

/** The ConfigMaps of the number tables in the current spec and in the last valid one, as `namespace/name`. */
export const tableConfigMaps = memoised(({ metadata, spec, status }: SipCluster): ReadonlySet<string> => {
  const names = [spec, lastValidSpec(status)].flatMap(namesIn);
  return new Set(names.map((name) => `${metadata.namespace ?? ''}/${name}`));
});

/** Reads no more of a spec than it needs, since a spec may have thousands of routes. */
function namesIn(spec: unknown): readonly string[] {
  const routes = fieldIn(spec, 'routes');
  return (Array.isArray(routes) ? routes : []).flatMap(
    (route) => numbers.schema.sanitise(fieldIn(route, 'numbers'))?.configMaps ?? [],
  );
}
