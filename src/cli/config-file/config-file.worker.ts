// Reads the config file of a running proxy, in a thread that `rereadConfig` starts.
import { parentPort, workerData } from 'node:worker_threads';
import type { ReadConfig } from '../../proxy/admin/control/config-reload.ts';
import type { Problem } from '../../schema/base/problem.ts';
import { problemLines, readProxyConfig } from './proxy-config-file.ts';
import type { Reread } from './reread-config.ts';

/** The most problems that are reported. More would fill the log and the status, and `--check` lists them all. */
const MAX_PROBLEMS = 10;
/** The most addresses of targets in a reload. A pod applies them all in one step, during which it answers nothing. */
const MAX_ADDRESSES = 30_000;

async function read({ file, checksFiles, ...room }: Reread): Promise<ReadConfig> {
  const config = readProxyConfig(file, process.env, room);
  if (!config.ok) return refused(file, config.problems);
  const count = config.value.targets.reduce((sum, { addresses }) => sum + addresses.length, 0);
  const problem = `${file} has more than ${MAX_ADDRESSES} addresses of targets, so it is read only at the start`;
  if (count > MAX_ADDRESSES) return { ok: false, problems: [problem] };
  if (!checksFiles) return config;
  const problems = await (await import('./start-check.ts')).checkFilesInProxy(config.value, file);
  return problems.length === 0 ? config : refused(file, problems);
}

function refused(file: string, problems: readonly Problem[]): ReadConfig {
  const others = problems.length - MAX_PROBLEMS;
  const lines = problemLines(file, problems.slice(0, MAX_PROBLEMS));
  return { ok: false, problems: others > 0 ? [...lines, `and ${String(others)} more`] : lines };
}

parentPort?.postMessage(await read(workerData as Reread));
