import { RANDOM_DIGITS } from '../common/dialog-id.ts';
import { isPodName, podNameOf } from '../schema/member-id.ts';
import type { DialogReport, DialogsReport } from '../schema/pod-report.ts';
import { askPods, proxiesIn } from './ask-pods.ts';
import type { ConsoleContext, Session } from './console-context.ts';

/** Maximum number of calls that a pod lists. */
const MAX_LISTED = 10_000;

/**
 * The selected calls of a cluster that can move to a pod, or whose media can move to a relay, from the pods that own them. With `count`, the query gets a filter that
 * selects so many of them at random.
 */
export async function movableCalls(
  { session, context }: { session: Session; context: ConsoleContext },
  {
    cluster,
    query,
    to,
    count,
  }: { cluster: string; query: URLSearchParams; to: string; count: number | undefined },
): Promise<DialogsReport[]> {
  const pods = await proxiesIn(session, session.namespace, cluster);
  const filters = new URLSearchParams([...query, ['limit', String(MAX_LISTED)]]);
  const { reports, failures } = await askPods<DialogsReport>(pods, `/debug/dialogs?${filters.toString()}`);
  for (const failure of failures) context.stderr.write(`${failure}\n`);
  const canMove = ({ owner, relay }: DialogReport, pod: string): boolean =>
    owner === pod && (isPodName(to) ? podNameOf(pod) !== to : relay !== '' && relay !== to);
  const movable = reports.map(({ pod, dialogs }) => ({
    pod,
    dialogs: dialogs.filter((dialog) => canMove(dialog, pod)),
  }));
  const last = count && movable.flatMap(({ dialogs }) => dialogs.map(randomPart)).sort()[count - 1];
  if (last) query.set('upTo', last);
  return movable.map(({ pod, dialogs }) => {
    const chosen = last ? dialogs.filter((dialog) => randomPart(dialog) <= last) : dialogs;
    return { pod, total: chosen.length, dialogs: chosen };
  });
}

function randomPart({ id }: DialogReport): string {
  return id.slice(-RANDOM_DIGITS);
}
