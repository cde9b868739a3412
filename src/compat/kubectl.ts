import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { withJoinedValues, withoutDefaultOutput, type Warnings } from './commands.ts';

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

/** The exit codes that a shell uses for a missing command, and as the base for a signal. */
const EXIT_NOT_FOUND = 127;
const EXIT_BY_SIGNAL = 128;

/** Whether kubectl performs this command. */
export function isKubectlCommand(command: string): boolean {
  return Object.hasOwn(IMPLIED_OPTIONS, command);
}

/**
 * The arguments for kubectl. As in bf64d3f, a running `rehome local`, whose kubeconfig is `local`, comes before any cluster that the
 * command line does not name.
 */
export function kubectlArguments(
  command: string,
  argv: readonly string[],
  local: string | undefined,
): string[] {
  const isNamed = argv.some((word) => /^--(?:kubeconfig|context)(?:=|$)/.test(word));
  const cluster = local === undefined || isNamed ? [] : [`--kubeconfig=${local}`];
  const given = withJoinedValues(withoutDefaultOutput(command, argv), [
    '--grace-period',
    '--timeout',
    '--wait',
  ]);
  return [command, ...cluster, ...(IMPLIED_OPTIONS[command] ?? []), ...given.map(withUnitOfKubectl)];
}

/** Runs a command with kubectl, and returns its exit code. */
export function runKubectl(
  command: string,
  argv: readonly string[],
  stderr: Warnings,
  local: string | undefined,
): number {
  const words = kubectlArguments(command, argv, local);
  stderr.write(`warning: "rehome ${command}" is deprecated: use "kubectl ${command}"\n`);
  const { error, signal, status } = spawnSync('kubectl', words, { stdio: 'inherit' });
  if (error === undefined)
    return signal === null ? (status ?? 0) : EXIT_BY_SIGNAL + constants.signals[signal];
  const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
  stderr.write(
    `rehome ${command}: ${isMissing ? 'this command needs kubectl, which is not on PATH' : error.message}\n`,
  );
  return EXIT_NOT_FOUND;
}

/**
 * `--timeout` and `--grace-period` took seconds, with or without `s`. kubectl needs the unit in one, and refuses it in
 * the other.
 */
function withUnitOfKubectl(word: string): string {
  return word.replace(/^(--timeout=\d+)$/, '$1s').replace(/^(--grace-period=\d+)s$/, '$1');
}
