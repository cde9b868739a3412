import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client';
import { VERSION } from './version.ts';

/** The monitor of the event loop cannot be turned off, and would wake the process every 10 ms. */
const MONITOR_INTERVAL_MS = 3_600_000;
/** The default metrics that are left out: those of that monitor, those that visit each socket, and the details of the heap. */
const LEFT_OUT = /^nodejs_(?:eventloop|active|heap_space)_/;

/** Registers `rehome_build_info` and the usual metrics `process_*` and `nodejs_*`. Their collectors run until the process ends. */
export function registerProcessMetrics(register: Registry): void {
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: MONITOR_INTERVAL_MS });
  for (const { name } of register.getMetricsAsArray())
    if (LEFT_OUT.test(name)) register.removeSingleMetric(name);
  const help = 'Always 1; the label is the version of Rehome.';
  new Gauge({ name: 'rehome_build_info', help, labelNames: ['version'], registers: [register] }).set(
    { version: VERSION },
    1,
  );
}
