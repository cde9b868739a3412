import { Counter, Gauge, type Registry } from 'prom-client';

/** Former names of the metrics of a proxy, with today's name and its labels. */
const RENAMED = [
  { name: 'rehome_tags', to: 'rehome_shards', labelNames: ['role'] },
  { name: 'rehome_tags_acting', to: 'rehome_shards_acting', labelNames: [] },
  { name: 'rehome_legs_total', to: 'rehome_legs_rehomed_total', labelNames: ['result', 'cause'] },
  { name: 'rehome_replication_lag', to: 'rehome_replication_unacknowledged_changes', labelNames: [] },
];

/** Registers each former name as a copy of today's metric. */
export function registerDeprecatedMetrics(registry: Registry): void {
  for (const { name, to, labelNames } of RENAMED) {
    const source = registry.getSingleMetric(to);
    if (source === undefined) throw new Error(`there is no metric ${to}`);
    const Copy = source instanceof Counter ? Counter : Gauge;
    const collect = async (): Promise<void> => {
      const { values } = await source.get();
      copy.reset();
      for (const { labels, value } of values) copy.inc(labels, value);
    };
    const copy = new Copy({
      name,
      help: `Deprecated: use ${to}.`,
      labelNames,
      collect,
      registers: [registry],
    });
  }
}
