import { printable } from '../../common/printable.ts';
import { RESTART_CHECK_MS, RESTART_CHECK_PAGE } from '../../schema/reports/orders.ts';
import { PageError, reasonOf, type DirectPod } from '../pods/ask-pods.ts';
import { OrderError } from '../pods/give-order.ts';

/** Has all pods check their files with the program that is installed on their machines. Rejects with OrderError if one could not start. */
export async function checkStarts(pods: readonly DirectPod[]): Promise<void> {
  const lines = (await Promise.all(pods.map(refusalBy))).flat();
  if (lines.length > 0) throw new OrderError([...lines, 'no pod is restarted'].join('\n'));
}

async function refusalBy(pod: DirectPod): Promise<string[]> {
  try {
    await pod.put(RESTART_CHECK_PAGE, '', RESTART_CHECK_MS);
    return [];
  } catch (error) {
    return [printable(`${pod.name}: ${error instanceof PageError ? error.body : reasonOf(error as Error)}`)];
  }
}
