import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { release } from 'node:os';
import { promisify } from 'node:util';
import { loadDocuments } from '../../runtime/load-config.ts';
import { proxySchema } from '../../schema/config/proxy-config-schema.ts';
import type { CommandLine } from '../command-line.ts';
import { directPods, LOCAL_CONFIG, withOtherMembers } from '../pods/find-pods.ts';
import { LOG_LINES, type ReportFiles } from './report-files.ts';

const MAX_LOG_BYTES = 64 * 1024 * 1024;
const LOG_WITHIN_MS = 30_000;

/** The lines of the systemd unit and of the Compose file that `rehome init` writes. */
const JOURNAL_MATCHES = ['_SYSTEMD_UNIT=rehome.service', '+', 'SYSLOG_IDENTIFIER=rehome'];

/** Adds the config and the log of this machine, and the statuses of all pods. */
export async function addMachine(files: ReportFiles, line: CommandLine): Promise<void> {
  files.versions['Linux'] = release();
  const config = line.has('config') ? line.text('config') : LOCAL_CONFIG;
  if (line.has('config') || existsSync(config))
    await files.attempt('config', () => {
      files.add('config.json', files.redaction.settings(configIn(config), proxySchema.json));
    });
  const pods = await files.attempt('pods', async () => {
    // The reason would quote a config that is broken, and may be so in a line with a secret.
    const named = await directPods(line, undefined, 'all').catch(() => undefined);
    if (named === undefined) throw new Error('none can be found; "rehome status" says why');
    return withOtherMembers(named, 'all')();
  });
  await files.addStatuses(pods ?? []);
  const log = await files.attempt('log', () => readLog(line));
  if (log !== undefined) files.addLog('rehome', log);
}

/** The config as it is written: without its comments, the values of its variables, and the files that it names. */
function configIn(file: string): unknown {
  const loaded = loadDocuments(file);
  if (loaded.ok) return loaded.value[0]?.value;
  const [problem] = loaded.problems;
  throw new Error(
    problem?.code === 'CONFIG_SYNTAX' ? `line ${problem.line ?? 1} of ${file} is not YAML` : problem?.message,
  );
}

async function readLog(line: CommandLine): Promise<string> {
  const lines = `--lines=${LOG_LINES}`;
  const [program, args] = line.has('log')
    ? ['tail', [lines, '--', line.text('log')]]
    : ['journalctl', [lines, '--output=cat', '--quiet', '--no-pager', ...JOURNAL_MATCHES]];
  const { stdout } = await promisify(execFile)(program, args, {
    maxBuffer: MAX_LOG_BYTES,
    timeout: LOG_WITHIN_MS,
  });
  if (stdout === '')
    throw new Error('it is empty, or you may not read it; run this as root, or name a file with --log');
  return stdout;
}
