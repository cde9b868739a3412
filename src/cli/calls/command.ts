import { printable } from '../../common/printable.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import type { PodList } from '../../schema/reports/pod-report.ts';
import { queryIn, selectedCalls } from './call-selection.ts';
import { endedCallsCsv, liveCallsCsv } from './calls-csv.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { endedCallsText, wideEndedCallsText } from './ended-calls-text.ts';
import { callsText, wideCallsText } from './live-calls-text.ts';
import { MAX_LISTED } from '../moves/movable-calls.ts';
import { pageWith, showReports } from '../pods/show-reports.ts';
import { periodFilters } from './since.ts';

const LIVE_OPTIONS = ['state', 'away', 'min-age'];

/** A page of calls, and what prints its reports, by the value of `-o`. */
interface CallPage<Report> {
  readonly path: string;
  readonly formats: Record<string, (reports: readonly Report[]) => string>;
}

const LIVE = { path: '/debug/dialogs', formats: { '': callsText, wide: wideCallsText, csv: liveCallsCsv } };
const ENDED = {
  path: '/debug/cdrs',
  formats: { '': endedCallsText, wide: wideEndedCallsText, csv: endedCallsCsv },
};

/** `rehome calls` */
export function runCalls(line: CommandLine, context: ConsoleContext): Promise<number> {
  const isEnded = ['ended', 'since', 'status', 'until'].some((option) => line.has(option));
  const live = LIVE_OPTIONS.find((option) => line.has(option));
  if (isEnded && live !== undefined) throw new UsageError(`--${live} selects live calls, not ended ones`);
  const query = selectedCalls(line, 'account', 'state', 'status', 'target', 'limit');
  if (line.has('away')) query.set('away', 'true');
  for (const [name, ms] of periodFilters(queryIn(line, ['since', 'until']), Date.now())) query.set(name, ms);
  return isEnded ? show(line, context, query, ENDED) : show(line, context, query, LIVE);
}

/**
 * Asks the pods and prints their calls. A CSV file has no line that says what is left out, so it gets as many calls as
 * pods can list, and a warning if there are more.
 */
function show<Report extends PodList>(
  line: CommandLine,
  context: ConsoleContext,
  query: URLSearchParams,
  { formats, path }: CallPage<Report>,
): Promise<number> {
  const format = line.text('output');
  if (format === 'csv' && !query.has('limit')) query.set('limit', String(MAX_LISTED));
  const shown = Number(query.get('limit'));
  const text = (reports: readonly Report[]): string => {
    for (const { pod, total } of format === 'csv' ? reports : [])
      if (total > shown)
        context.stderr.write(
          `warning: the file has only ${shown} of the ${total} calls of ${printable(pod)}\n`,
        );
    return formats[format]?.(reports) ?? '';
  };
  return showReports(line, context, { page: pageWith(path, query), isSearch: true, text });
}
