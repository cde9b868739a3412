import { UsageError } from '../../runtime/usage-error.ts';
import { selectedCalls } from '../call-selection.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { endedCallsText, wideEndedCallsText } from '../ended-calls-text.ts';
import { callsText, wideCallsText } from '../live-calls-text.ts';
import { pageWith, showReports } from '../show-reports.ts';
import { sinceMs } from '../since.ts';

const LIVE_OPTIONS = ['state', 'away', 'min-age'];

/** `rehome calls` */
export function runCalls(line: CommandLine, context: ConsoleContext): Promise<number> {
  return line.has('ended') || line.has('since') ? showEnded(line, context) : showLive(line, context);
}

function showLive(line: CommandLine, context: ConsoleContext): Promise<number> {
  const query = selectedCalls(line);
  for (const option of ['state', 'limit']) if (line.has(option)) query.set(option, line.text(option));
  if (line.has('away')) query.set('away', 'true');
  const text = line.text('output') === 'wide' ? wideCallsText : callsText;
  return showReports(line, context, { page: pageWith('/debug/dialogs', query), text });
}

function showEnded(line: CommandLine, context: ConsoleContext): Promise<number> {
  const live = LIVE_OPTIONS.find((option) => line.has(option));
  if (live !== undefined) throw new UsageError(`--${live} selects live calls, not ended ones`);
  const query = selectedCalls(line);
  if (line.has('limit')) query.set('limit', line.text('limit'));
  if (line.has('since')) query.set('since', String(sinceMs(line.text('since'), Date.now())));
  const text = line.text('output') === 'wide' ? wideEndedCallsText : endedCallsText;
  return showReports(line, context, { page: pageWith('/debug/cdrs', query), text });
}
