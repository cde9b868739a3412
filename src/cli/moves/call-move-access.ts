import { sumOf } from '../../common/sum.ts';
import { SIP_CLUSTERS } from '../../kube/kinds.ts';
import { annotationPatch } from '../../kube/patches.ts';
import { UsageError } from '../../runtime/usage-error.ts';
import { ANNOTATIONS } from '../../schema/resources/annotations.ts';
import { parseCallMove, parseOrderedCallMove, type CallMove } from '../../schema/reports/call-move.ts';
import type { PodDetails } from '../../schema/reports/pod-report.ts';
import type { CallMoveStatus } from '../../schema/resources/sip-cluster.ts';
import { askStatus, type DirectPod, type PodSource } from '../pods/ask-pods.ts';
import { bareName, type CommandLine } from '../command-line.ts';
import type { ConsoleContext, Session } from '../console-context.ts';
import { directPods, proxiesIn, withOtherMembers } from '../pods/find-pods.ts';
import { giveOrder, OrderError } from '../pods/give-order.ts';

const { key } = ANNOTATIONS.moveCalls;

/** How far a move of calls has come. */
export type CallMoveProgress = Omit<CallMoveStatus, 'processes'>;

/** The last move of calls in a cluster, as it was when it was read. */
export interface LastCallMove {
  /** The cluster, for messages. */
  readonly subject: string;
  /** The requested move, unless it has ended. */
  readonly underWay: CallMove | undefined;
  readonly progress: CallMoveProgress | undefined;
  pods(): Promise<readonly PodSource[]>;
  /** Requests a move. Undefined cancels the move that is under way. */
  request(move: CallMove | undefined): Promise<unknown>;
}

/**
 * Returns a function that reads the last move of calls: from the pods at the `--url`s of a command line, or else from
 * its SipCluster.
 */
export async function callMoveReader(
  line: CommandLine,
  context: ConsoleContext,
): Promise<() => Promise<LastCallMove>> {
  const [name] = line.operands;
  const pods = await directPods(line, name);
  const findPods = withOtherMembers(pods);
  if (pods.length > 0) return async () => readFromPods(await findPods(), context);
  if (name === undefined) throw new UsageError('SIPCLUSTER is missing');
  const session = await context.connect(line);
  return () => readFromSipCluster(session, bareName(name));
}

async function readFromSipCluster(session: Session, name: string): Promise<LastCallMove> {
  const { api, namespace } = session;
  const ref = { namespace, name };
  const cluster = await api.get(SIP_CLUSTERS, ref);
  const parsed = parseCallMove(cluster.metadata.annotations?.[key] ?? '');
  const progress = cluster.status?.callMove;
  const isUnderWay = parsed.ok && (progress?.id !== parsed.value.id || progress.finishedAt === undefined);
  return {
    subject: `sipcluster.sip.rehome.dev/${name}`,
    underWay: isUnderWay ? parsed.value : undefined,
    progress,
    pods: () => proxiesIn(session, namespace, name),
    request: (move) =>
      api.patch(SIP_CLUSTERS, ref, annotationPatch(cluster, key, move && JSON.stringify(move))),
  };
}

async function readFromPods(pods: readonly DirectPod[], context: ConsoleContext): Promise<LastCallMove> {
  const { reports, failures } = await askStatus(pods);
  if (reports[0] === undefined) throw new OrderError(failures.join('\n'));
  return {
    subject: `cluster ${reports[0].cluster}`,
    ...moveIn(reports),
    pods: () => Promise.resolve(pods),
    request: (move) =>
      giveOrder(pods, { kind: 'moveCalls', name: '', ...(move && { value: JSON.stringify(move) }) }, context),
  };
}

/** The newest move that these pods know, with the sum of their progress. */
function moveIn(pods: readonly PodDetails[]): Pick<LastCallMove, 'underWay' | 'progress'> {
  const orders = pods.flatMap((pod) => pod.orders ?? []).filter(({ kind }) => kind === 'moveCalls');
  const parsed = parseOrderedCallMove(orders.sort((a, b) => b.version - a.version)[0]?.value ?? '');
  if (!parsed.ok) return { underWay: undefined, progress: undefined };
  const { ended, startedAtMs, ...move } = parsed.value;
  const reports = pods.flatMap(({ callMove }) => (callMove?.id === move.id ? [callMove] : []));
  const [reason = ''] = reports.flatMap(({ problem }) => problem ?? []);
  const phase = ended ?? (move.paused === true ? 'Paused' : 'Moving');
  return {
    underWay: ended === undefined ? move : undefined,
    progress: {
      id: move.id,
      to: move.to,
      phase: reason === '' ? phase : 'Rejected',
      reason,
      startedAt: new Date(startedAtMs).toISOString(),
      waiting: sumOf(reports, ({ waiting }) => waiting),
      moved: sumOf(reports, ({ moved }) => moved),
      failed: sumOf(reports, ({ failed }) => failed),
      failures: reports.flatMap(({ failures }) => failures),
    },
  };
}
