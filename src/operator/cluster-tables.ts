import { memoised } from '../common/memoised.ts';
import { fieldIn } from '../common/plain-object.ts';
import type { ConfigMap } from '../kube/objects.ts';
import { readTable, type ReadTable } from '../numbers/read-table.ts';
import { atRoutes, checkTable, tablesIn } from '../numbers/table-check.ts';
import type { TableOf } from '../numbers/table-routing.ts';
import type { TableVersion } from '../numbers/table-version.ts';
import type { Observed } from '../reconcile/views/observed.ts';
import { systemClock } from '../runtime/clock.ts';
import { PROCESS_MEMORY } from '../runtime/memory-shares.ts';
import { lastValidSpec, type SipCluster, type SipClusterSpec } from '../schema/resources/sip-cluster.ts';
import {
  tableParts,
  numbers,
  type DesiredTable,
  type NumbersConfig,
} from '../schema/routing/number-settings.ts';
import type { Watched } from './selected-watches.ts';
import { TableReads } from './table-reads.ts';
import { isUnreadByPods, volumeTable } from './volume-tables.ts';

const READS = new TableReads(PROCESS_MEMORY);
/** If there was not enough memory to read a table, it is read again after this time, in ms. */
const RETRY_MS = 10_000;

interface Entry {
  /** The resourceVersions of the ConfigMaps that were last read. */
  version?: string;
  isReading?: boolean;
  newest?: ReadTable;
  /** The last content without problems. */
  good?: TableVersion;
  /** Who has last accepted a content: this operator, or only a former one. Absent if that is unknown. */
  acceptedBy?: 'formerOperator' | 'thisOperator';
}

/** The number tables of one cluster: reads its ConfigMaps, and keeps the last good content of each table. */
export class ClusterTables {
  readonly #onChange: () => void;
  /** By the sources of the tables. */
  #entries = new Map<string, Entry>();

  /** `onChange` is called when a table has been read. */
  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /**
   * Adds the number tables of the spec in force to the observed state. A spec that names a new table comes into force
   * only when that table has valid content. If the content is refused, the spec is marked as invalid; while it is being
   * read, the result is undefined.
   */
  addTo(observed: Observed, partOf?: (name: string) => Watched<ConfigMap>): Observed | undefined {
    const { cluster } = observed;
    const { accepted, spec } = cluster;
    const former = tablesIn(accepted?.spec ?? { routes: [] });
    const wanted = tablesIn(spec ?? { routes: [] });
    const all = [...former, ...wanted];
    this.#entries = new Map(all.map(([source]) => [source, this.#entries.get(source) ?? {}]));
    if (all.length === 0 || partOf === undefined) return observed;
    for (const [source, table] of all) this.#readIfChanged(source, table, partOf);
    const added = this.#check(spec, (source) => !former.has(source)).filter(
      ({ digest }) => digest === undefined,
    );
    if (added.some(({ problem }) => problem === undefined)) return undefined;
    if (spec && added.length === 0) return { ...observed, ...this.#observe(spec, partOf, observed) };
    const problems = added.flatMap(({ problem = '', source }) =>
      spec ? atRoutes(source, [problem], spec, 'spec') : [],
    );
    return {
      ...observed,
      cluster: { ...cluster, spec: undefined, problems: [...cluster.problems, ...problems] },
      ...this.#observe(accepted?.spec, partOf, observed),
    };
  }

  /** The last good content with this digest, of whichever table. */
  withDigest(digest: string): TableVersion | undefined {
    return [...this.#entries.values()].find(({ good }) => good?.digest === digest)?.good;
  }

  /** Takes a content that a pod has in force as the last good one, unless there is one by now. */
  recover(source: string, version: TableVersion): void {
    const entry = this.#entries.get(source);
    if (entry) entry.good ??= version;
  }

  #observe(
    spec: SipClusterSpec | undefined,
    partOf: (name: string) => Watched<ConfigMap>,
    { cluster, pods }: Observed,
  ): Pick<Observed, 'numberTables' | 'refusedTables' | 'unreadTables' | 'tableVersions'> {
    this.#inherit(spec, cluster.status?.appliedConfigMaps);
    const numberTables = this.#check(spec);
    const unreadTables: string[] = [];
    const tableVersions: Record<string, string> = {};
    for (const [source, table] of tablesIn(spec ?? { routes: [] })) {
      if (table.claimName !== undefined) {
        numberTables.push(volumeTable(source, pods));
        if (isUnreadByPods(source, pods)) unreadTables.push(source);
        continue;
      }
      if (this.#entries.get(source)?.isReading !== false) unreadTables.push(source);
      for (const { name } of tableParts(table)) {
        const { hasSynced, objects } = partOf(name);
        if (hasSynced) tableVersions[name] = objects[0]?.metadata.resourceVersion ?? '';
      }
    }
    const refusedTables = numberTables.flatMap(({ problem, source }) =>
      problem !== undefined && this.#entries.get(source)?.acceptedBy === 'formerOperator' ? [source] : [],
    );
    return { numberTables, refusedTables, unreadTables, tableVersions };
  }

  /**
   * Notes the tables whose newest content a former operator has put in force. If all rows of such a content could be read, it is the last
   * good one whatever the checks say, so that it outlasts the loss of all pods.
   */
  #inherit(spec: SipClusterSpec | undefined, applied: Readonly<Record<string, string>> = {}): void {
    for (const [source, table] of tablesIn(spec ?? { routes: [] })) {
      const entry = this.#entries.get(source);
      if (entry?.newest === undefined || entry.isReading === true || entry.acceptedBy !== undefined) continue;
      const versions = tableParts(table).map(({ name }) => applied[name]);
      if (entry.version !== versions.join()) continue;
      entry.acceptedBy = 'formerOperator';
      if (entry.newest.problems.isEmpty) entry.good ??= entry.newest;
    }
  }

  /** Checks the newest contents of the tables of a spec against it. */
  #check(
    spec: SipClusterSpec | undefined,
    isAsked: (source: string) => boolean = () => true,
  ): DesiredTable[] {
    if (spec === undefined) return [];
    const asked = [...tablesIn(spec)].filter(
      ([source, { claimName }]) => claimName === undefined && isAsked(source),
    );
    const tableOf: TableOf = (source) => {
      const { good, newest } = this.#entries.get(source) ?? {};
      return (good ?? newest)?.table;
    };
    return asked.map(([source]) => {
      const entry = this.#entries.get(source) ?? {};
      const problem = entry.newest && checkTable(source, entry.newest, spec, tableOf).text;
      if (entry.newest && problem === undefined)
        Object.assign(entry, { good: entry.newest, acceptedBy: 'thisOperator' });
      return {
        source,
        ...(entry.good && { digest: entry.good.digest }),
        ...(problem !== undefined && { problem }),
      };
    });
  }

  #readIfChanged(source: string, table: NumbersConfig, partOf: (name: string) => Watched<ConfigMap>): void {
    if (table.claimName !== undefined) return;
    const entry = this.#entries.get(source) ?? {};
    const parts = tableParts(table).map(({ name }) => contentOf(partOf(name)));
    const version = parts
      .map((each) => (typeof each === 'object' ? each.metadata.resourceVersion : each))
      .join();
    if (entry.isReading === true || version === entry.version || parts.includes(undefined)) return;
    entry.version = version;
    entry.isReading = true;
    void READS.read(table, parts)
      .catch((error: unknown) => readTable([{ name: source, problem: `cannot be read: ${String(error)}` }]))
      .then((newest) => {
        entry.newest = newest;
        entry.isReading = false;
        if ('isPostponed' in newest) this.#readLater(entry);
        this.#onChange();
      });
  }

  #readLater(entry: Entry): void {
    systemClock.after(RETRY_MS, () => {
      delete entry.version;
      this.#onChange();
    });
  }
}

/** The ConfigMap, or why there is none; undefined until the API server has answered. */
function contentOf({ failure, hasSynced, objects }: Watched<ConfigMap>): ConfigMap | string | undefined {
  if (hasSynced) return objects[0] ?? 'does not exist';
  return failure === undefined ? undefined : `cannot be read: ${failure}`;
}

/** The ConfigMaps of the number tables in the current spec and in the last valid one, as `namespace/name`. */
export const tableConfigMaps = memoised(({ metadata, spec, status }: SipCluster): ReadonlySet<string> => {
  const names = [spec, lastValidSpec(status)].flatMap(namesIn);
  return new Set(names.map((name) => `${metadata.namespace ?? ''}/${name}`));
});

/** Reads no more of a spec than it needs, since a spec may have thousands of routes. */
function namesIn(spec: unknown): readonly string[] {
  const routes = fieldIn(spec, 'routes');
  return (Array.isArray(routes) ? routes : []).flatMap((route) => {
    const { configMaps = [], decks = [] } = numbers.schema.sanitise(fieldIn(route, 'numbers')) ?? {};
    return [...configMaps, ...decks.flatMap(({ configMap }) => configMap ?? [])];
  });
}
