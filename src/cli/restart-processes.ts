import { printable } from '../common/printable.ts';
import { RESTART_PAGE } from '../schema/reports/orders.ts';
import { SITE_DRAINED, type PodDetails, type ShardStatus } from '../schema/reports/pod-report.ts';
import { reasonOf, PageError, askStatus, askPod, type DirectPod } from './ask-pods.ts';
import type { ConsoleContext } from './console-context.ts';
import { OrderError } from './give-order.ts';
import { WATCH_EVERY_MS } from './show-reports.ts';

/** A drain with the default settings takes at most 143 s, and the start of a pod with large tables some more. */
const RETURN_WITHIN_MS = 300_000;
const SETTLED_WITHIN_MS = 60_000;

/** Restarts proxies without an operator, each when all are ready and all calls have their copies. Rejects with OrderError. */
export async function restartProcesses(pods: readonly DirectPod[], context: ConsoleContext): Promise<void> {
  const settled = (): Promise<void> => until(() => whyUnsettled(pods), SETTLED_WITHIN_MS, context);
  for (const pod of pods) {
    await settled();
    const { boot, pod: name } = await askPod<PodDetails>(pod, '/debug/status').catch(failureOf(pod));
    await pod.put(RESTART_PAGE, '').catch(failureOf(pod));
    context.stdout.write(`pod/${printable(name)} drains\n`);
    const whyAway = async (): Promise<string> => {
      const [status] = (await askStatus([pod])).reports;
      return status && status.boot !== boot ? '' : `${name} has not started again`;
    };
    await until(whyAway, RETURN_WITHIN_MS, context);
    context.stdout.write(`pod/${printable(name)} restarted\n`);
  }
  await settled();
}

async function whyUnsettled(pods: readonly DirectPod[]): Promise<string> {
  const { failures, reports } = await askStatus(pods);
  return [...failures, ...reports.flatMap(whatIsMissing)].join('; ');
}

/** Cordons outlast a restart, so those pods never become ready. */
function whatIsMissing({ pod, ready, reason, shards }: PodDetails): string[] {
  if (!ready && !reason.startsWith('cordoned') && !reason.startsWith(SITE_DRAINED))
    return [`${pod}: ${reason}`];
  const isBehind = ({ role, standbys, standbysInSync }: ShardStatus): boolean =>
    role === 'owner' && standbysInSync.length < standbys.length;
  return shards.some(isBehind) ? [`${pod}: copies are incomplete`] : [];
}

/** `why` resolves to what is still missing. */
async function until(
  why: () => Promise<string>,
  limitMs: number,
  { interrupted, pause }: ConsoleContext,
): Promise<void> {
  const endMs = Date.now() + limitMs;
  for (let missing = await why(); missing !== ''; missing = await why()) {
    if (interrupted.aborted || Date.now() > endMs)
      throw new OrderError(`${printable(missing)}; no further pod is restarted`);
    await pause(WATCH_EVERY_MS);
  }
}

function failureOf({ name }: DirectPod): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof PageError))
      throw new OrderError(`${name}: ${printable(reasonOf(error as Error))}`);
    const why =
      error.status === 404 ? 'this pod is of an earlier release; restart it with SIGTERM' : error.body;
    throw new OrderError(`${name}: ${printable(why)}`);
  };
}
