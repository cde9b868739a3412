import { sumOf } from '../../common/sum.ts';
import { parseCallMove, type MoveDestination } from '../../schema/reports/call-move.ts';
import { isPodName } from '../../schema/base/member-id.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { bareName, type CommandLine } from '../command-line.ts';
import { callMoveReader, type CallMoveProgress, type LastCallMove } from './call-move-access.ts';
import { numberIn, selectedCalls } from '../calls/call-selection.ts';
import { EXIT_FAILED, type ConsoleContext } from '../console-context.ts';
import { OrderError } from '../pods/give-order.ts';
import { plural } from '../output/list-text.ts';
import { wideCallsText } from '../calls/live-calls-text.ts';
import { movableCalls } from './movable-calls.ts';
import { wantsWholeMatches } from '../calls/partial-matches.ts';
import { limitToConsent } from './move-consent.ts';
import { WATCH_EVERY_MS } from '../pods/show-reports.ts';
import { table } from '../output/table.ts';

/** The options that begin a move, and what their values are. */
const DESTINATIONS = {
  'to-pod': 'the name of a pod',
  'to-site': 'the name of a site',
  'to-relay': 'host:port of a media relay',
  'to-server': 'host:port of a server',
} as const;

/** `rehome move-calls` */
export async function runMoveCalls(line: CommandLine, context: ConsoleContext): Promise<number> {
  const actions = (
    ['to-pod', 'to-site', 'to-relay', 'to-server', 'pause', 'resume', 'cancel'] as const
  ).filter((option) => line.has(option));
  const [action] = actions;
  if (actions.length > 1) throw new UsageError(`--${actions.join(' and --')} cannot be combined`);
  const read = await callMoveReader(line, context);
  if (action === undefined) return show(line, context, read);
  const last = await read();
  if (action !== 'pause' && action !== 'resume' && action !== 'cancel') {
    await start(line, context, last, destinationIn(line, action));
    return line.has('watch') && !line.has('dry-run') ? watchOwn(line, context, read, last.progress?.id) : 0;
  }
  return steer(last, action, context);
}

/** Changes the move that is under way. */
async function steer(
  last: LastCallMove,
  action: 'pause' | 'resume' | 'cancel',
  context: ConsoleContext,
): Promise<number> {
  const move = last.underWay;
  if (move === undefined) throw new OrderError('no move of calls is under way');
  await last.request(action === 'cancel' ? undefined : { ...move, paused: action === 'pause' });
  context.stdout.write(`${last.subject}: ${action} requested\n`);
  return 0;
}

/** Requests a move of the selected calls, or only lists them. */
async function start(
  line: CommandLine,
  context: ConsoleContext,
  last: LastCallMove,
  destination: MoveDestination,
): Promise<void> {
  const { to } = destination;
  const query = selectedCalls(line);
  const [count, rate] = ['count', 'rate'].map((option) => numberIn(line, option));
  const wanted = { query, destination, count, isExact: wantsWholeMatches(line) };
  const listed = await movableCalls(await last.pods(), wanted, context);
  const { calls, partial } = listed;
  context.stderr.write(partial.leftOutText(line));
  if (line.has('dry-run')) {
    context.stdout.write(wideCallsText(calls));
    context.stderr.write(partial.textFor(calls));
    return;
  }
  if (last.underWay) throw new OrderError('another move is under way; "--cancel" ends it');
  await limitToConsent(query, listed, line, context);
  const move = {
    id: new Date().toISOString(),
    ...destination,
    calls: query.toString(),
    ...(rate && { rate }),
  };
  const parsed = parseCallMove(JSON.stringify(move));
  if (!parsed.ok) throw new UsageError(parsed.problems.map(({ message }) => `"${to}" ${message}`).join('; '));
  await last.request(parsed.value);
  const total = sumOf(calls, (each) => each.total);
  context.stdout.write(`${last.subject}: move of ${plural(total, 'call')} to ${to} requested\n`);
}

/** The pod, site, media relay or server that an option names. */
function destinationIn(line: CommandLine, option: keyof typeof DESTINATIONS): MoveDestination {
  const to = option === 'to-pod' ? bareName(line.text(option)) : line.text(option);
  if (isPodName(to) !== (option === 'to-pod' || option === 'to-site'))
    throw new UsageError(`--${option} must be ${DESTINATIONS[option]}`);
  if (option === 'to-site') return { to, site: true };
  return option === 'to-server' ? { to, server: true } : { to };
}

/** Watches the move that this command has requested after the one with `formerId`. Fails unless all its calls have moved. */
async function watchOwn(
  line: CommandLine,
  context: ConsoleContext,
  read: () => Promise<LastCallMove>,
  formerId: string | undefined,
): Promise<number> {
  while ((await read()).progress?.id === formerId && !context.interrupted.aborted)
    await context.pause(WATCH_EVERY_MS);
  await show(line, context, read);
  const { progress } = await read();
  return progress?.phase === 'Finished' && progress.failed === 0 ? 0 : EXIT_FAILED;
}

/** Shows the progress once or, with --watch, until the move has ended. */
async function show(
  line: CommandLine,
  { stdout, interrupted, pause }: ConsoleContext,
  read: () => Promise<LastCallMove>,
): Promise<number> {
  let shown = '';
  for (;;) {
    const { progress, underWay } = await read();
    const text = progressText(progress);
    if (text !== shown) stdout.write(text);
    shown = text;
    if (!line.has('watch') || underWay === undefined) return 0;
    await pause(WATCH_EVERY_MS);
    if (interrupted.aborted) return 0;
  }
}

function progressText(move: CallMoveProgress | undefined): string {
  if (move === undefined) return 'No move of calls was requested.\n';
  const { failed, failures, moved, phase, reason, startedAt, to, waiting } = move;
  const header = ['TO', 'PHASE', 'WAITING', 'MOVED', 'FAILED', 'STARTED', 'REASON'];
  const row = [to, phase, ...[waiting, moved, failed].map(String), startedAt, reason];
  const failedRows = failures.map((each) => [each.callId, each.reason]);
  return `${table(header, [row])}${table(['CALL-ID', 'WHAT WENT WRONG'], failedRows)}`;
}
