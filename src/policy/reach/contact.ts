import type { Finding } from './entry.ts';

// What the entries of all pods say about a `contact`. Many load balancers do not lead a pod back to the pods, so silence alone proves nothing.

/**
 * - `reached`: the test of some pod has arrived at a pod.
 * - `foreign`: another host answers there.
 * - `silent`: no pod gets a response, although one would be due.
 * - `untested`: the pods cannot tell from inside.
 */
export type ContactReach = 'foreign' | 'reached' | 'silent' | 'untested';

/** What one pod knows about one `contact` over one transport. */
export interface ContactEvidence {
  /** The result of this pod's own test. `refused` stands for a response from a host that is not a pod. */
  readonly own: Finding;
  /** The results of the other pods; undefined for a pod that has shared no entry. */
  readonly others: readonly (Finding | undefined)[];
  /** Whether an earlier test of this pod has arrived. */
  readonly hasWorked: boolean;
  /** Whether the address is in a network of this machine, so that no NAT lies between them. */
  readonly isOnLink: boolean;
}

export function contactReach({ hasWorked, isOnLink, others, own }: ContactEvidence): ContactReach {
  const all = [own, ...others];
  if (all.some((each) => each?.state === 'reached')) return 'reached';
  // The test of a pod that has no result yet may still arrive.
  if (all.some((each) => each === undefined || each.state === 'unknown')) return 'untested';
  if (own.state === 'refused') return 'foreign';
  return hasWorked || isOnLink ? 'silent' : 'untested';
}
