import { sumOf } from '../../common/sum.ts';
import { isBetter, type ReachEntry } from './entry.ts';
import type { ServiceState } from './stepping-back.ts';

// The rule by which every planned move judges the pod that is to get calls (protocol §12). A failover does not ask it.

/** How long a pod may take to compare a silent path with the other pods, in ms. */
const COMPARED_AFTER_MS = 10_000;

/** A server or relay that some of the calls need. */
export interface Need {
  readonly name: string;
  readonly calls: number;
  /** Whether a pod can use it through another pod. That holds for servers, and not for relays. */
  readonly hasDetour: boolean;
  /** Whether no pod of the site except the owner reaches it. */
  readonly isOnlyAtOwner: boolean;
  readonly atOwner: ReachEntry | undefined;
  readonly atSuccessor: ReachEntry | undefined;
}

/** The pod that is to get calls. */
export interface Successor {
  readonly serviceState: ServiceState;
  readonly needs: readonly Need[];
}

export type Inheritance =
  /** `detours`: so many legs would be sent through another pod. */
  | { readonly kind: 'yes'; readonly detours: number }
  /** The successor gets no response, and has yet to find out that it needs a detour. */
  | { readonly kind: 'comparing'; readonly name: string }
  /** The only gateway would be the present owner. */
  | { readonly kind: 'needsOwner'; readonly name: string }
  | { readonly kind: 'cannotReach'; readonly name: string }
  | { readonly kind: 'steppedBack' };

/** Whether a pod may inherit calls. What the present owner does not reach either is held against no pod. */
export function mayInherit({ needs, serviceState }: Successor, nowMs: number): Inheritance {
  if (serviceState === 'out') return { kind: 'steppedBack' };
  const working = needs.filter(({ atOwner }) => atOwner?.state === 'reached');
  const lost = working.find(({ atSuccessor, hasDetour }) => atSuccessor?.isBroken === true && !hasDetour);
  if (lost) return { kind: 'cannotReach', name: lost.name };
  const bound = working.find(({ atSuccessor, isOnlyAtOwner }) => isOnlyAtOwner && atSuccessor?.isBroken);
  if (bound) return { kind: 'needsOwner', name: bound.name };
  const doubted = working.find((need) => isBeingCompared(need, nowMs));
  if (doubted) return { kind: 'comparing', name: doubted.name };
  return {
    kind: 'yes',
    detours: sumOf(needs, ({ atSuccessor, calls }) => (atSuccessor?.isBroken ? calls : 0)),
  };
}

/** Whether the path of another pod is broken, or it does worse in a check to which this pod gets a response. */
export function missesPath(other: ReachEntry | undefined, own: ReachEntry): boolean {
  return other !== undefined && (other.isBroken || (own.status > 0 && isBetter(own, other)));
}

/** Of several successors, a planner prefers the one with the lowest cost. */
export function costOf(inheritance: Inheritance): number {
  return inheritance.kind === 'yes' ? inheritance.detours : Number.MAX_SAFE_INTEGER;
}

/**
 * Whether the successor's path has fallen silent so recently that it has no verdict yet. A server that has answered only the
 * owner's calls, and none of its checks, is exempt: it may just ignore OPTIONS.
 */
function isBeingCompared({ atSuccessor, atOwner }: Need, nowMs: number): boolean {
  if (atSuccessor?.state !== 'silent' || atSuccessor.isBroken || atOwner?.status === 0) return false;
  return nowMs - atSuccessor.sinceMs < COMPARED_AFTER_MS;
}
