// Reads the config file of a running proxy, in a thread that `rereadConfig` starts.
import { parentPort, workerData } from 'node:worker_threads';
import type { ReadConfig } from '../../proxy/admin/control/config-reload.ts';
import { problemLines, readProxyConfig } from './proxy-config-file.ts';
import type { Reread } from './reread-config.ts';

/** The most problems that are reported. More would fill the log and the status, and `--check` lists them all. */
const MAX_PROBLEMS = 10;
/** The most addresses of targets in a reload. A pod applies them all in one step, during which it answers nothing. */
const MAX_ADDRESSES = 30_000;

function read({ file, ...room }: Reread): ReadConfig {
  const config = readProxyConfig(file, process.env, room);
  if (config.ok) {
    const count = config.value.targets.reduce((sum, { addresses }) => sum + addresses.length, 0);
    const problem = `${file} has more than ${MAX_ADDRESSES} addresses of targets, so it is read only at the start`;
    return count > MAX_ADDRESSES ? { ok: false, problems: [problem] } : config;
  }
  const others = config.problems.length - MAX_PROBLEMS;
  const lines = problemLines(file, config.problems.slice(0, MAX_PROBLEMS));
  return { ok: false, problems: others > 0 ? [...lines, `and ${String(others)} more`] : lines };
}

parentPort?.postMessage(read(workerData as Reread));
