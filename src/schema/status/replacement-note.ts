import type { Field } from '../base/schema.ts';

/** What the reference says about a change of a field of a SipCluster, after its meaning; empty if running pods take it. */
export function replacementNote({ mount, restart }: Field): string {
  if (restart !== undefined) return ` A change replaces the pods. ${restart}`;
  if (mount === undefined) return '';
  return ` Pods mount the ${mount}, so a name that is new to the cluster, or no longer used in it, replaces the pods. New contents do not.`;
}
