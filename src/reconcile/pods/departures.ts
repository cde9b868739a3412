import { mayDrain, mayLeave, waitText, type Departure, type Wait } from '../../policy/leaving/may-leave.ts';
import type { MoveCause } from '../../schema/resources/dialog-shard.ts';
import type { PodView } from '../views/pod-view.ts';
import { formerStatusOf, type World } from '../views/world.ts';
import { keptCalls, leaveFacts, type CauseOf } from './leave-facts.ts';
import { awaitsBudget, needsSuccessorFirst } from './node-drain.ts';
import { isBeingRemoved } from './removal-order.ts';

/** Why a pod is drained, or a shard moved. */
export interface MoveReason {
  cause: MoveCause;
  reason: string;
}

/** Why a pod that should leave has to wait. */
export interface PodWait extends Wait {
  readonly departure: Departure;
}

export const BUDGET_FIRST = 'the PodDisruptionBudget must forbid evictions first';

/** Causes after which the pod is used again, so that it needs no replacement. */
const TEMPORARY_CAUSES: readonly MoveCause[] = ['AddressChanged', 'PodCordoned', 'PodUnready'];

/**
 * Collects the pods that one plan drains, and the pods that have to wait, each by name. The order of the calls of `ask`
 * matters: each verdict of `mayLeave` is among the facts for the pods that are asked about later.
 */
export class Departures {
  readonly draining: Map<string, MoveReason> = new Map();
  readonly waits: Map<string, PodWait> = new Map();
  /** Whether a drain begins as soon as the budget forbids evictions. */
  isDrainAhead = false;
  readonly #world: World;
  /** The pods on drained nodes that wait for other pods to be ready. They go before the pods that a rollout removes. */
  readonly #queued = new Set<PodView>();

  constructor(world: World) {
    this.#world = world;
  }

  /**
   * Returns why a pod cannot be drained now; undefined if it can. If the pod may not leave yet, the reason is also kept
   * in `waits` for the status, even if its drain may begin.
   */
  ask(pod: PodView, departure: Departure): string | undefined {
    const facts = leaveFacts(pod, departure, this.#world, this.#causesFor(pod, departure));
    const verdict = mayLeave(facts);
    if (verdict !== 'yes' && !this.waits.has(pod.name)) this.waits.set(pod.name, { ...verdict, departure });
    if (verdict !== 'yes' && !mayDrain(verdict)) {
      if (departure === 'nodeDrain' && ['LastPod', 'PodsNotReady'].includes(verdict.reason))
        this.#queued.add(pod);
      return waitText(pod.name, verdict);
    }
    if (!pod.ready || facts.hasBegun === true || !awaitsBudget(this.#world)) return undefined;
    this.isDrainAhead = true;
    return BUDGET_FIRST;
  }

  /**
   * Returns the function that tells `mayLeave` why each pod is drained. For pods that this plan has already judged, the
   * plan's decision counts; for the others, the cause in the previous status.
   */
  #causesFor(asking: PodView, departure: Departure): CauseOf {
    const isRemoval = departure === 'inPlace' || departure === 'surplus';
    const ofAsking = (): MoveCause | undefined =>
      this.#formerCause(asking, isRemoval && this.#queued.size > 0);
    const ofOther = (pod: PodView): MoveCause | undefined => {
      if (this.#queued.has(pod)) return isRemoval ? 'NodeCordoned' : undefined;
      return this.waits.has(pod.name) ? undefined : this.#formerCause(pod, departure === 'nodeDrain');
    };
    return (pod) => this.draining.get(pod.name)?.cause ?? (pod === asking ? ofAsking() : ofOther(pod));
  }

  #formerCause(pod: PodView, isNodeDrainAhead: boolean): MoveCause | undefined {
    return isNodeDrainAhead && this.#isHeldRemoval(pod) ? undefined : formerStatusOf(pod, this.#world)?.cause;
  }

  /**
   * Whether a rollout or scale-in is removing the pod, but the brake holds its calls. That may last for hours, so the
   * pod returns to service while a node is drained.
   */
  #isHeldRemoval(pod: PodView): boolean {
    return isBeingRemoved(pod, this.#world) && keptCalls(pod, this.#world).whyHeld !== undefined;
  }
}

/** The pods that count towards `replicas`. */
export function countedPods(world: World, draining: ReadonlyMap<string, MoveReason>): PodView[] {
  return world.pods.filter(
    (pod) => !pod.dead && countsAsReplica(draining.get(pod.name)) && !needsSuccessorFirst(pod, world),
  );
}

/** Whether a pod counts towards `replicas`: it is not drained, or only temporarily. */
export function countsAsReplica(draining: MoveReason | undefined): boolean {
  return draining === undefined || TEMPORARY_CAUSES.includes(draining.cause);
}

/**
 * Whether a pod that is drained for this cause must report itself as unready. A pod that is drained because it is
 * unready must not, or it would stay unready forever.
 */
export function makesUnready(draining: MoveReason | undefined): boolean {
  return draining !== undefined && draining.cause !== 'PodUnready';
}
