import { Gauge, type Registry } from 'prom-client';
import heapSizeAndUsed from 'prom-client/lib/metrics/heapSizeAndUsed.js';
import osMemoryHeap from 'prom-client/lib/metrics/osMemoryHeap.js';
import processCpuTotal from 'prom-client/lib/metrics/processCpuTotal.js';
import processMaxFileDescriptors from 'prom-client/lib/metrics/processMaxFileDescriptors.js';
import processOpenFileDescriptors from 'prom-client/lib/metrics/processOpenFileDescriptors.js';
import processStartTime from 'prom-client/lib/metrics/processStartTime.js';
import version from 'prom-client/lib/metrics/version.js';
import { VERSION } from './version.ts';

/**
 * Collectors of prom-client that only read when they are scraped. `collectDefaultMetrics` would start those for the event loop and the
 * garbage collector, too, which wake the process all the time.
 */
const COLLECTORS = [
  processCpuTotal,
  processStartTime,
  osMemoryHeap,
  processOpenFileDescriptors,
  processMaxFileDescriptors,
  heapSizeAndUsed,
  version,
] as const;

/** Registers `rehome_build_info` and the usual metrics `process_*` and `nodejs_*`. */
export function registerProcessMetrics(registry: Registry): void {
  for (const collect of COLLECTORS) collect(registry);
  const help = 'Always 1; the label is the version of Rehome.';
  new Gauge({ name: 'rehome_build_info', help, labelNames: ['version'], registers: [registry] }).set(
    { version: VERSION },
    1,
  );
}
