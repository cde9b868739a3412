import { ignoring } from '../../kube/api.ts';
import { CONFIG_MAPS } from '../../kube/kinds.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import { tablesIn } from '../../numbers/table-check.ts';
import { filesIn } from '../../numbers/table-files.ts';
import type { ObservedCluster } from '../../reconcile/views/observed.ts';
import type { KubeObject } from '../../schema/resources/object-type.ts';
import { tableClaims, tableParts } from '../../schema/routing/number-settings.ts';
import type { Session } from '../console-context.ts';
import { readTables, type OfflineTables } from './offline-tables.ts';

/** Where ConfigMaps are looked for: among the objects, and then in the cluster of the session. */
export interface TableSources {
  readonly objects: readonly KubeObject[];
  readonly session: Session | undefined;
}

/** The tables of a SipCluster, and a warning for each ConfigMap that was not found. A table without one of its parts is not read. */
export async function tablesOfCluster(
  { metadata: { namespace = 'default' }, spec }: ObservedCluster,
  sources: TableSources,
): Promise<OfflineTables> {
  if (spec === undefined) return { routes: [], problems: [], warnings: [], readings: '' };
  const parts = new Map<string, ConfigMap | undefined>();
  const inConfigMaps = [...tablesIn(spec).values()].filter(({ claimName }) => claimName === undefined);
  for (const { name } of inConfigMaps.flatMap(tableParts))
    parts.set(name, await find(namespace, name, sources));
  const tables = await readTables(spec, 'spec', (numbers) =>
    numbers.claimName === undefined && tableParts(numbers).every(({ name }) => parts.get(name))
      ? tableParts(numbers).flatMap((part) => filesIn(part, parts.get(part.name) ?? {}))
      : [],
  );
  const missing = [...parts.keys()].filter((name) => !parts.get(name));
  const warnings = missing.map(
    (name) => `ConfigMap ${name} was not found, so its number table is not checked: add it with -f`,
  );
  const onVolumes = tableClaims(spec).map(
    (name) =>
      `only pods can read volume ${name}, so its number tables are not checked: name copies of the files in a config file to check them`,
  );
  return { ...tables, warnings: [...warnings, ...onVolumes, ...tables.warnings] };
}

async function find(
  namespace: string,
  name: string,
  { objects, session }: TableSources,
): Promise<ConfigMap | undefined> {
  const given = objects.find(
    (object): object is ConfigMap =>
      object.kind === 'ConfigMap' &&
      object.metadata.name === name &&
      (object.metadata.namespace ?? namespace) === namespace,
  );
  if (given) return given;
  return session?.api.get(CONFIG_MAPS, { namespace, name }).catch(ignoring('NotFound'));
}
