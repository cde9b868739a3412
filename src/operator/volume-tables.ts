import type { ObservedPod } from '../reconcile/views/observed.ts';
import type { DesiredTable, TableStatus } from '../schema/routing/number-settings.ts';

// Pods read a table on a volume themselves. The operator never sees its files, and knows only what the pods report.

/**
 * The desired state of a table on a volume. It has a digest only if some pod refuses the files and has no earlier
 * content. That pod then gets the content that another pod has.
 */
export function volumeTable(source: string, pods: readonly ObservedPod[]): DesiredTable {
  const statuses = statusesOf(source, pods);
  const isNeeded = statuses.some(({ digest, problem }) => digest === '' && problem !== undefined);
  const good = statuses.find(({ digest }) => digest !== '');
  return isNeeded && good ? { source, digest: good.digest } : { source };
}

/** Whether some pod has yet to read a table on a volume for the first time. */
export function isUnreadByPods(source: string, pods: readonly ObservedPod[]): boolean {
  return statusesOf(source, pods).some(({ digest }) => digest === '');
}

function statusesOf(source: string, pods: readonly ObservedPod[]): TableStatus[] {
  return pods
    .filter(({ unreachableSinceMs }) => unreachableSinceMs === undefined)
    .flatMap(({ report }) => report?.status.numberTables ?? [])
    .filter((status) => status.source === source);
}
