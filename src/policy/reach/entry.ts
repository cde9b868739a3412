/** `refused`: the pod gets a 401, 403 or 407 where another pod gets a better response. Pods send the index, so append new states. */
export const REACH_STATES = ['unknown', 'reached', 'refused', 'silent'] as const;
export type ReachState = (typeof REACH_STATES)[number];

/** What one pod has found out about one server, relay, hook, name or other pod. */
export interface Finding {
  readonly state: ReachState;
  /** The status code of the response to its last check; 0 if there was none. */
  readonly status: number;
}

/** A finding, as all pods know it. */
export interface ReachEntry extends Finding {
  /** A comparison has proven that the fault lies with the path of this pod, and not with the server. */
  readonly isBroken: boolean;
  /** Since when the entry has said this, by the monotonic clock of the pod that reads it. */
  readonly sinceMs: number;
}

export const UNKNOWN: Finding = { state: 'unknown', status: 0 };
export const SILENT: Finding = { state: 'silent', status: 0 };
export const REACHED: Finding = { state: 'reached', status: 0 };

/** Whether a response may mean that the sender is not admitted. Many servers give it to every sender. */
export function mayBeRefusal(status: number): boolean {
  return status === 401 || status === 403 || status === 407;
}

/** Whether a response shows that its sender admits a pod. A server may send a 100 or a 5xx before it looks at the source. */
export function showsAdmission(status: number): boolean {
  return status > 100 && status < 500 && status !== 408 && !mayBeRefusal(status);
}

/** Whether the pod with the finding `other` could do what the pod with `own` cannot. */
export function isBetter(other: Finding, own: Finding): boolean {
  if (other.state !== 'reached') return false;
  return own.state === 'silent' || (mayBeRefusal(own.status) && showsAdmission(other.status));
}
