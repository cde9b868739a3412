import { askPods, type Answers, type PodSource } from './ask-pods.ts';
import type { CommandLine } from '../command-line.ts';
import { EXIT_FAILED, type ConsoleContext } from '../console-context.ts';
import { clusterSource, type ClusterSource, type PodScope } from './find-pods.ts';
import { patientPods } from './patient-pods.ts';
import { printableJson } from '../../common/printable.ts';

/** How often a command that watches looks again. */
export const WATCH_EVERY_MS = 1000;
/** Moves to the first line and clears all below. */
const CLEAR = '\u001b[H\u001b[2J';

/** A page that pods serve, and how its reports are printed. */
export interface ReportView<T> {
  page: string;
  scope?: PodScope;
  /** Whether a busy pod may take long for the page. */
  isSearch?: boolean;
  readonly text: (
    reports: readonly T[],
    silent: Answers<T>['silent'],
    source: ClusterSource,
  ) => string | Promise<string>;
}

/** Shows a page of the pods that a command line asks for, once or until Ctrl-C; resolves to the exit code. */
export async function showReports<T>(
  line: CommandLine,
  context: ConsoleContext,
  { isSearch, page, scope, text }: ReportView<T>,
): Promise<number> {
  const { stdout, stderr, interrupted, pause } = context;
  const source = await clusterSource(line, context, scope);
  let shown = '';
  for (;;) {
    const all = await source.pods();
    // JSON shows only the named pods, since a script may ask one pod after another and add up the results.
    const pods = line.text('output') === 'json' ? all.filter((pod) => isNamed(line, pod)) : all;
    const { reports, failures, silent } = await askPods<T>(isSearch ? patientPods(pods) : pods, page);
    const body =
      line.text('output') === 'json'
        ? `${printableJson(JSON.stringify(reports, undefined, 2))}\n`
        : await text(reports, silent, source);
    if (!line.has('watch')) {
      if (pods.length === 0) stderr.write('No proxies found.\n');
      stdout.write(body);
      for (const failure of failures) stderr.write(`${failure}\n`);
      return exitCodeOf(line, pods, failures);
    }
    const whole = [body, ...failures.map((failure) => `${failure}\n`)].join('');
    if (whole !== shown)
      stdout.write(stdout.isTTY === true ? CLEAR + whole : `${shown === '' ? '' : '\n'}${whole}`);
    shown = whole;
    await pause(WATCH_EVERY_MS);
    if (interrupted.aborted) return 0;
  }
}

/**
 * The exit code for these failures. With `--url`, only the pods in it decide, since a script may reach just one, as
 * through a tunnel.
 */
export function exitCodeOf(
  line: CommandLine,
  pods: readonly PodSource[],
  failures: readonly string[],
): number {
  const further = pods.filter((pod) => !isNamed(line, pod));
  return failures.every((failure) => further.some(({ name }) => failure.startsWith(`${name}: `)))
    ? 0
    : EXIT_FAILED;
}

/** Whether a pod was asked for, and not only found through another one. */
export function isNamed(line: CommandLine, { isWitness, member }: PodSource): boolean {
  return isWitness !== true && (member === undefined || !line.has('url'));
}

/** The path of a page with its query, if there is one. */
export function pageWith(path: string, query: URLSearchParams): string {
  return query.size === 0 ? path : `${path}?${query.toString()}`;
}
