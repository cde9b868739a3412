import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { systemClock } from './clock.ts';
import { LineOutput, type Sink } from './line-output.ts';
import { MEMORY_SHARES } from './memory-shares.ts';

const { O_NOCTTY, O_NONBLOCK, O_WRONLY } = constants;
const POLL_MS = 10;

let output: LineOutput | undefined;

/** The way of this process's log lines and CDRs to standard output. */
export function standardOutput(): LineOutput {
  if (output) return output;
  output = new LineOutput(sinkOf(process.stdout), MEMORY_SHARES.output, systemClock);
  process.once('exit', finish.bind(undefined, output));
  return output;
}

/** Waits until the reader has taken all lines, but for `limitMs` at most. */
export async function drainStandardOutput(limitMs: number): Promise<void> {
  const untilMs = systemClock.nowMs() + limitMs;
  while (output && output.waitingBytes > 0 && systemClock.nowMs() < untilMs) await sleep(POLL_MS);
}

/** At exit, writes what the reader still takes, and reports lost CDRs on standard error, the last place left for that. */
function finish(lines: LineOutput): void {
  lines.flush();
  const { cdr, error, log } = lines.discard();
  if (cdr === 0) return;
  try {
    sinkOf(process.stderr)(Buffer.from(`rehome: lost ${cdr} CDRs and ${log} log lines: ${error}\n`));
  } catch {
    // Standard error cannot be written either, so nothing more can be done.
  }
}

/**
 * Node's stream queues without bound for a pipe, and waits for a terminal, so its descriptor is written directly. A pipe or terminal is
 * opened again, because any process that shares the descriptor may make it blocking.
 */
function sinkOf({ fd: shared }: { readonly fd: number }): Sink {
  let fd = shared;
  try {
    if (isatty(shared) || fstatSync(shared).isFIFO())
      fd = openSync(`/proc/self/fd/${shared}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
  } catch {
    // The pipe belongs to another user, or this is not Linux. Node has made a pipe or socket non-blocking, too.
  }
  return (bytes) => writeSync(fd, bytes);
}
