import type { Field } from '../base/schema.ts';

/**
 * The sentence that the manual appends to a field of a SipCluster if changing it replaces the pods; empty if running
 * pods take the change.
 */
export function replacementNote({ mount, restart }: Field): string {
  if (restart !== undefined) return ` A change replaces the pods. ${restart}`;
  if (mount === undefined) return '';
  return ` Pods mount the ${mount}, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.`;
}
