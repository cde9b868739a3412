import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

const MAX_SLOWDOWN = 10;
/** From here on, pods and phones miss their timers. */
const BUSY_SLOWDOWN = 2;
const CALLS_SHOWN = 20;

/** How many times longer everything takes than on an idle machine, judged by the processes that wait for each core. */
export function slowdown(): number {
  const [load = 0] = loadavg();
  return Math.min(MAX_SLOWDOWN, Math.max(1, load / availableParallelism()));
}

/** Copies the logs of a failed demo into a new folder, and returns lines that tell what is known about the failure. */
export function keepEvidence(logs: readonly string[], slower: number): string[] {
  const lines =
    slower < BUSY_SLOWDOWN
      ? []
      : ['This machine is too busy for SIP timers. Try again when it is idle, or with fewer --calls.'];
  const files = logs.filter((file) => existsSync(file));
  if (files.length === 0) return lines;
  const folder = mkdtempSync(join(tmpdir(), 'rehome-demo-logs-'));
  const ends = files.flatMap((file) => {
    const text = readFileSync(file, 'utf8');
    // In `rehome local`, all logs have the same name.
    writeFileSync(join(folder, `${basename(dirname(file))}-${basename(file)}`), text);
    return unwantedEnds(text);
  });
  return [...ends.slice(0, CALLS_SHOWN), ...lines, `The logs and CDRs of the pods are in ${folder}`];
}

function unwantedEnds(log: string): string[] {
  return log
    .split('\n')
    .filter((line) => line.startsWith('{"cdr"'))
    .flatMap((line) => {
      // A killed pod may have written half a line, which is no JSON.
      const [to, cause] = ['to', 'cause'].map((field) => new RegExp(`"${field}":"([^"]*)"`).exec(line)?.[1]);
      if (to === undefined || cause === undefined || cause === 'bye') return [];
      return [`  the call to ${to} has ended with the cause "${cause}"`];
    });
}
