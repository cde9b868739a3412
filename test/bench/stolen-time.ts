import { readFileSync } from 'node:fs';
import { sum } from './cpu-meter.ts';
import type { Figure } from './figure.ts';

/** Columns of the first line of /proc/stat, after its name. */
const IDLE = 3;
const IO_WAIT = 4;
const STEAL = 7;

/** Starts to count the time for which the host of a virtual machine withholds its processors; returns a function that reports it. */
export function watchStolenTime(benchmark: string): () => Figure {
  const before = ticks();
  return () => {
    const now = ticks();
    return {
      name: `${benchmark}: steal time, as a share of the busy time`,
      value: (100 * (now.stolen - before.stolen)) / Math.max(1, now.busy - before.busy),
      unit: '%',
      note: 'a busy host makes all times longer, CPU times too',
    };
  };
}

function ticks(): { busy: number; stolen: number } {
  const [line = ''] = readFileSync('/proc/stat', 'latin1').split('\n');
  const columns = line
    .split(/\s+/)
    .slice(1, STEAL + 2)
    .map(Number);
  const busy = sum(columns.filter((_, column) => column !== IDLE && column !== IO_WAIT));
  return { busy, stolen: columns[STEAL] ?? 0 };
}
