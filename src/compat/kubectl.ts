import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { upgradedArguments, withJoinedValues, type Warnings } from './commands.ts';

/** The commands of release bf64d3f that kubectl performs, with the options that make it do as they did. */
const IMPLIED_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  get: [],
  describe: [],
  logs: [],
  apply: [],
  delete: [],
  scale: [],
  drain: ['--ignore-daemonsets', '--delete-emptydir-data', '--force'],
  annotate: ['--overwrite'],
};

/** As in a shell. */
const EXIT_NOT_FOUND = 127;
const EXIT_BY_SIGNAL = 128;

/** Whether kubectl performs this command. */
export function isKubectlCommand(command: string): boolean {
  return Object.hasOwn(IMPLIED_OPTIONS, command);
}

/**
 * Runs a command with kubectl, and returns its exit code. As in bf64d3f, a running `rehome local`, whose kubeconfig is `local`, comes
 * before any cluster that the command line does not name.
 */
export function runKubectl(
  command: string,
  argv: readonly string[],
  stderr: Warnings,
  local: string | undefined,
): number {
  const isLocal = local !== undefined && !argv.some((word) => /^--(?:kubeconfig|context)(?:=|$)/.test(word));
  const cluster = isLocal ? [`--kubeconfig=${local}`] : [];
  const given = withJoinedValues(upgradedArguments(command, argv, stderr), [
    '--grace-period',
    '--timeout',
    '--wait',
  ]);
  const words = [command, ...cluster, ...(IMPLIED_OPTIONS[command] ?? []), ...given.map(withUnitOfKubectl)];
  stderr.write(
    `warning: "rehome ${command}" is deprecated: use "${['kubectl', command, ...cluster].join(' ')}"\n`,
  );
  const { error, signal, status } = spawnSync('kubectl', words, { stdio: 'inherit' });
  if (error === undefined)
    return signal === null ? (status ?? 0) : EXIT_BY_SIGNAL + constants.signals[signal];
  const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
  stderr.write(
    `rehome ${command}: ${isMissing ? 'this command needs kubectl, which is not on PATH' : error.message}\n`,
  );
  return EXIT_NOT_FOUND;
}

/** Both options took seconds, with or without the unit. */
function withUnitOfKubectl(word: string): string {
  return word.replace(/^(--timeout=\d+)$/, '$1s').replace(/^(--grace-period=\d+)s$/, '$1');
}
