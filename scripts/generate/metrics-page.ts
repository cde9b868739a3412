import type { Registry } from 'prom-client';
import { registerProcessMetrics } from '../../src/runtime/process-metrics.ts';
import { OperatorMetrics } from '../../src/operator/metrics.ts';
import { ProxyMetrics } from '../../src/proxy/base/metrics.ts';
import { markdownTable } from './markdown.ts';

const INTRO = `# Metrics

\`GET /metrics\` returns the metrics of a proxy in the text format of Prometheus. A histogram consists of \`_bucket\`, \`_sum\` and \`_count\`.
[Errors](errors.md) explains the reasons in \`rehome_drops_total\` and the codes in \`rehome_mesh_notes_total\`.
`;

const OPERATOR_INTRO = `
## The operator

\`GET /metrics\` returns the metrics of an operator in the same format.
`;

/** Returns the reference of all metrics, generated from their registries. */
export async function metricsPage(): Promise<string> {
  const proxy = await tableOf(new ProxyMetrics().registry);
  const operator = await tableOf(new OperatorMetrics().registry);
  return `${INTRO}\n${proxy}${OPERATOR_INTRO}\n${operator}`;
}

async function tableOf(registry: Registry): Promise<string> {
  registerProcessMetrics(registry);
  const labels = new Map(
    (registry.getMetricsAsArray() as unknown as { name: string; labelNames?: string[] }[]).map(
      ({ name, labelNames = [] }) => [name, labelNames],
    ),
  );
  const metrics = await registry.getMetricsAsJSON();
  const rows = metrics.map(({ name, type, help }) => [
    `\`${name}\``,
    String(type),
    labels
      .get(name)
      ?.map((label) => `\`${label}\``)
      .join(', ') ?? '',
    help,
  ]);
  return markdownTable(['metric', 'type', 'labels', 'meaning'], rows);
}
