import { ANNOTATIONS } from '../../schema/annotations.ts';
import { parseCallMove, type CallMove } from '../../schema/call-move.ts';
import { isPodName } from '../../schema/member-id.ts';
import type { CallMoveStatus, SipCluster } from '../../schema/sip-cluster.ts';
import { SIP_CLUSTERS } from '../../kube/kinds.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { annotationPatch } from '../annotation-patch.ts';
import { bareName } from '../bare-name.ts';
import { selectedCalls } from '../call-selection.ts';
import type { CommandLine } from '../command-line.ts';
import type { ConsoleContext, Session } from '../console-context.ts';
import { wideCallsText } from '../live-calls-text.ts';
import { movableCalls } from '../movable-calls.ts';
import { EXIT_FAILED } from '../output.ts';
import { WATCH_EVERY_MS } from '../show-reports.ts';
import { table } from '../table.ts';

const { key } = ANNOTATIONS.moveCalls;

/** `rehome move-calls` */
export async function runMoveCalls(line: CommandLine, context: ConsoleContext): Promise<number> {
  const actions = (['to-pod', 'to-relay', 'pause', 'resume', 'cancel'] as const).filter((option) =>
    line.has(option),
  );
  const [action] = actions;
  if (actions.length > 1) throw new UsageError(`--${actions.join(' and --')} cannot be combined`);
  const session = await context.connect(line);
  const name = bareName(line.operands[0] ?? '');
  const cluster = await session.api.get(SIP_CLUSTERS, { namespace: session.namespace, name });
  if (action === undefined) return show(line, context, session, name);
  if (action === 'to-pod' || action === 'to-relay')
    return start(line, context, session, { cluster, to: destinationIn(line, action) });
  const move = moveUnderWay(cluster);
  if (move === undefined) return fail(context, 'no move of calls is under way');
  await request(session, cluster, action === 'cancel' ? undefined : { ...move, paused: action === 'pause' });
  context.stdout.write(`sipcluster.sip.rehome.dev/${name}: ${action} requested\n`);
  return 0;
}

/** Requests a move of the selected calls, or only lists them. */
async function start(
  line: CommandLine,
  context: ConsoleContext,
  session: Session,
  { cluster, to }: { cluster: SipCluster; to: string },
): Promise<number> {
  const { name } = cluster.metadata;
  const query = selectedCalls(line);
  const [count, rate] = ['count', 'rate'].map((option) => numberIn(line, option));
  const calls = await movableCalls({ session, context }, { cluster: name, query, to, count });
  if (line.has('dry-run')) {
    context.stdout.write(wideCallsText(calls));
    return 0;
  }
  if (moveUnderWay(cluster)) return fail(context, 'another move is under way; "--cancel" ends it');
  const move = { id: new Date().toISOString(), to, calls: query.toString(), ...(rate && { rate }) };
  const parsed = parseCallMove(JSON.stringify(move));
  if (!parsed.ok) throw new UsageError(parsed.problems.map(({ message }) => `"${to}" ${message}`).join('; '));
  await request(session, cluster, parsed.value);
  const total = calls.reduce((sum, each) => sum + each.total, 0);
  context.stdout.write(
    `sipcluster.sip.rehome.dev/${name}: move of ${total} ${total === 1 ? 'call' : 'calls'} to ${to} requested\n`,
  );
  return 0;
}

/** The pod or media relay that an option names. */
function destinationIn(line: CommandLine, option: 'to-pod' | 'to-relay'): string {
  const to = option === 'to-pod' ? bareName(line.text(option)) : line.text(option);
  if (isPodName(to) === (option === 'to-pod')) return to;
  throw new UsageError(
    `--${option} must be ${option === 'to-pod' ? 'the name of a pod' : 'host:port of a media relay'}`,
  );
}

/** Without a move, the one that is under way is cancelled. */
async function request(session: Session, cluster: SipCluster, move: CallMove | undefined): Promise<void> {
  const { name } = cluster.metadata;
  const patch = annotationPatch(cluster, key, move && JSON.stringify(move));
  await session.api.patch(SIP_CLUSTERS, { namespace: session.namespace, name }, patch);
}

function fail({ stderr }: ConsoleContext, problem: string): number {
  stderr.write(`error: ${problem}\n`);
  return EXIT_FAILED;
}

function numberIn(line: CommandLine, option: string): number | undefined {
  if (!line.has(option)) return undefined;
  if (/^[1-9]\d{0,3}$/.test(line.text(option))) return Number(line.text(option));
  throw new UsageError(`--${option} must be a number from 1 to 9999`);
}

/** The requested move, unless it has ended. */
function moveUnderWay({ metadata, status }: SipCluster): CallMove | undefined {
  const parsed = parseCallMove(metadata.annotations?.[key] ?? '');
  if (!parsed.ok) return undefined;
  const { id, finishedAt } = status?.callMove ?? {};
  return id === parsed.value.id && finishedAt !== undefined ? undefined : parsed.value;
}

/** Shows the progress once or, with --watch, until the move has ended. */
async function show(
  line: CommandLine,
  { stdout, interrupted, pause }: ConsoleContext,
  { api, namespace }: Session,
  name: string,
): Promise<number> {
  let shown = '';
  for (;;) {
    const cluster = await api.get(SIP_CLUSTERS, { namespace, name });
    const text = progressText(cluster.status?.callMove);
    if (text !== shown) stdout.write(text);
    shown = text;
    if (!line.has('watch') || moveUnderWay(cluster) === undefined) return 0;
    await pause(WATCH_EVERY_MS);
    if (interrupted.aborted) return 0;
  }
}

function progressText(move: CallMoveStatus | undefined): string {
  if (move === undefined) return 'No move of calls was requested.\n';
  const { failed, failures, moved, phase, reason, startedAt, to, waiting } = move;
  const header = ['TO', 'PHASE', 'WAITING', 'MOVED', 'FAILED', 'STARTED', 'REASON'];
  const row = [to, phase, ...[waiting, moved, failed].map(String), startedAt, reason];
  const failedRows = failures.map((each) => [each.callId, each.reason]);
  return `${table(header, [row])}${table(['CALL-ID', 'WHY IT STAYS'], failedRows)}`;
}
