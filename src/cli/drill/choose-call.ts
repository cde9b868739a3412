import { UsageError } from '../../runtime/usage-error.ts';
import type { DialogReport, DialogsReport } from '../../schema/reports/pod-report.ts';
import type { PodSource } from '../pods/ask-pods.ts';
import { selectedCalls } from '../calls/call-selection.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext } from '../console-context.ts';
import { OrderError } from '../pods/give-order.ts';
import { askForAction, checkCountries, onlyCalls } from '../moves/movable-calls.ts';
import { confirmPartial, PartialMatches, wantsWholeMatches } from '../calls/partial-matches.ts';
import { WATCH_EVERY_MS } from '../pods/show-reports.ts';

/** The one answered call that a command line selects. On a terminal, waits for it. Rejects with OrderError and UsageError. */
export async function chooseCall(
  pods: readonly PodSource[],
  line: CommandLine,
  context: ConsoleContext,
): Promise<DialogReport> {
  for (let isFirst = true; !context.interrupted.aborted; isFirst = false) {
    const call = await findCall(pods, line, context);
    if (call) return call;
    if (!context.confirm) break;
    if (isFirst)
      context.stderr.write('Waiting for the test call. Place it now, answer it, and keep talking.\n');
    await context.pause(WATCH_EVERY_MS);
  }
  throw new OrderError('no answered call matches; place the test call first');
}

async function findCall(
  pods: readonly PodSource[],
  line: CommandLine,
  context: ConsoleContext,
): Promise<DialogReport | undefined> {
  const query = selectedCalls(line);
  const isExact = wantsWholeMatches(line);
  query.set('state', 'confirmed');
  const { failures, reports } = await askForAction<DialogsReport>(pods, '/debug/dialogs', query);
  if (failures.length > 0) throw new OrderError(failures.join('\n'));
  checkCountries(query, reports);
  const partial = new PartialMatches(query, reports);
  const owned = onlyCalls(
    reports,
    (dialog, pod) => dialog.owner === pod && !(isExact && partial.has(dialog)),
  );
  const calls = owned.flatMap(({ dialogs }) => dialogs);
  if (calls.length > 1 && !line.has('count'))
    throw new UsageError(`${calls.length} calls match; choose one with --call-id, or any with --count 1`);
  const call = calls[Math.floor(Math.random() * calls.length)];
  const text = line.has('yes') ? '' : partial.textFor(onlyCalls(owned, (dialog) => dialog === call));
  if (text !== '' && !(await confirmPartial(text, 'Use this call?', context)))
    throw new OrderError('no call was moved');
  return call;
}
