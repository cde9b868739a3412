import { sortedBy } from '../../common/order.ts';
import type { Comparison } from './comparison.ts';

// The rules by which a whole pod gives its calls to the others. That is the last remedy for a broken path (protocol §12).

/** The faults against which it does not help to pass new calls on and to send through another pod. */
export type PodFault =
  /** Nothing gets through on any listener, or on one that has calls with phones. */
  | 'network'
  /** The pod resolves none of the names of the targets, so it does not recognise their calls either. */
  | 'dns'
  /** The pod has lost a server that sends to a load balancer. The balancer leads to this pod for as long as the pod is ready. */
  | 'balancer'
  /** The pod does not hear another pod that has calls. */
  | 'link';

/** What a fault costs, and what stepping back would risk. */
export interface Stakes {
  /** The answered calls of the pod, and those that need one of the broken paths. */
  readonly calls: number;
  readonly affectedCalls: number;
  /** Whether the peer of one of its calls is known not to follow a move. */
  readonly hasHeldCalls: boolean;
  /** Whether one of the paths has ever worked for this process. */
  readonly hasWorked: boolean;
  /** The servers of all targets, and those behind the broken paths. */
  readonly servers: number;
  readonly affectedServers: number;
}

/** Whether stepping back saves more than it risks. */
export function isWorthLeaving(fault: PodFault, stakes: Stakes): boolean {
  const { affectedCalls, affectedServers, calls, hasHeldCalls, hasWorked, servers } = stakes;
  const savesMost = 2 * affectedCalls > calls;
  switch (fault) {
    case 'network':
      return calls === 0 ? hasWorked || 2 * affectedServers > servers : savesMost;
    case 'dns':
      return calls === 0 && 2 * affectedServers >= servers;
    case 'balancer':
      return calls === 0 || (savesMost && !hasHeldCalls);
    case 'link':
      return true;
  }
}

/** A `candidate` has announced that it wants to step back, so that two pods do not step back at once. */
export type ServiceState = 'serving' | 'candidate' | 'out';

/** What a pod knows of its site. */
export interface PoolView {
  readonly pod: string;
  readonly serviceState: ServiceState;
  /** The other living proxies. */
  readonly others: ReadonlyMap<string, ServiceState>;
  /** The paths that show a fault of this whole pod. */
  readonly broken: readonly Comparison[];
}

/** The next service state of a pod, and the pods that can take its calls. */
export interface Step {
  readonly serviceState: ServiceState;
  readonly successors: readonly string[];
}

const SERVING: Step = { serviceState: 'serving', successors: [] };

/** Less than half of the pods may be out. Two pods have a third voter, so one of them may. */
function mostOut(pods: number): number {
  return Math.max(1, Math.floor((pods - 1) / 2));
}

export function nextStep({ broken, others, pod, serviceState }: PoolView): Step {
  const limit = mostOut(others.size + 1);
  // A broken path that has begun to respond again keeps a pod out, but makes no further pod step back.
  const failing = broken.filter(({ streak }) => streak === 0 || serviceState === 'out');
  // A path that too many pods miss is ignored, since stepping back would not help.
  const own = failing.filter(
    ({ opinions }) => opinions.filter(({ state }) => state !== 'reached').length < limit,
  );
  const isSuccessor = (other: string): boolean =>
    others.get(other) === 'serving' &&
    own.every(({ opinions }) =>
      opinions.some((each) => each.pod === other && each.state === 'reached' && each.takesCalls),
    );
  const successors = [...others.keys()].filter(isSuccessor).sort();
  if (own.length === 0 || successors.length === 0) return SERVING;
  const rivals = [...others, [pod, serviceState] as const].filter(([, each]) => each !== 'serving');
  const chosen = sortedBy(rivals, ([name, each]) => [each !== 'out', name]).slice(0, limit);
  return { serviceState: chosen.some(([name]) => name === pod) ? 'out' : 'candidate', successors };
}
