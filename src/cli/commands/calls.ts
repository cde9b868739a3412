import { printable } from '../../common/printable.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { selectedCalls } from '../call-selection.ts';
import { endedCallsCsv, liveCallsCsv } from '../calls-csv.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { endedCallsText, wideEndedCallsText } from '../ended-calls-text.ts';
import { callsText, wideCallsText } from '../live-calls-text.ts';
import { MAX_LISTED } from '../movable-calls.ts';
import { pageWith, showReports } from '../show-reports.ts';
import { sinceMs } from '../since.ts';

const LIVE_OPTIONS = ['state', 'away', 'min-age'];

/** What prints the reports, by the value of `-o`. */
type Formats<Report> = Record<string, (reports: readonly Report[]) => string>;

/** `rehome calls` */
export function runCalls(line: CommandLine, context: ConsoleContext): Promise<number> {
  return ['ended', 'since', 'until'].some((option) => line.has(option))
    ? showEnded(line, context)
    : showLive(line, context);
}

function showLive(line: CommandLine, context: ConsoleContext): Promise<number> {
  const query = selectedCalls(line);
  for (const option of ['state', 'limit']) if (line.has(option)) query.set(option, line.text(option));
  if (line.has('away')) query.set('away', 'true');
  return show(
    line,
    context,
    { path: '/debug/dialogs', query },
    { '': callsText, wide: wideCallsText, csv: liveCallsCsv },
  );
}

function showEnded(line: CommandLine, context: ConsoleContext): Promise<number> {
  const live = LIVE_OPTIONS.find((option) => line.has(option));
  if (live !== undefined) throw new UsageError(`--${live} selects live calls, not ended ones`);
  const query = selectedCalls(line);
  if (line.has('limit')) query.set('limit', line.text('limit'));
  if (line.has('since')) query.set('since', String(sinceMs(line.text('since'), Date.now())));
  if (line.has('until')) query.set('until', String(sinceMs(line.text('until'), Date.now(), 'until')));
  return show(
    line,
    context,
    { path: '/debug/cdrs', query },
    { '': endedCallsText, wide: wideEndedCallsText, csv: endedCallsCsv },
  );
}

/** A file has no line that says what is left out, so it gets as many calls as pods list, and a warning beyond that. */
function show<Report extends { pod: string; total: number }>(
  line: CommandLine,
  context: ConsoleContext,
  { path, query }: { path: string; query: URLSearchParams },
  formats: Formats<Report>,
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
  return showReports(line, context, { page: pageWith(path, query), text });
}
