import { KubeError } from '../../../src/kube/api.ts';
import type { Pod, PodDisruptionBudget } from '../../../src/kube/objects.ts';
import { checkEviction } from '../../../workbench/kubernetes/api/disruption.ts';

/** What the eviction API looks at. */
interface EvictedPod {
  metadata: { uid: string; deletionTimestamp?: string };
  ready: boolean;
  /** Above 0 while its container has not started. */
  startsIn: number;
}

interface Budget {
  minAvailable: number;
  unhealthyPodEvictionPolicy?: string | undefined;
}

/** The budget and the healthy pods at one tick. */
interface Count {
  minAvailable: number;
  healthy: Pod[];
}

/** Applies the workbench's rules for evictions to the count of a disruption controller that is `lagTicks` behind. */
export class SimDisruption {
  readonly #lagTicks: number;
  /** The controller has not seen these counts yet. The oldest comes first. */
  readonly #unseen: Count[] = [];
  #seen: Count = { minAvailable: Infinity, healthy: [] };
  readonly #disrupted = new Set<string | undefined>();

  constructor(lagTicks: number) {
    this.#lagTicks = lagTicks;
  }

  /** Lets a tick pass. */
  look(pods: readonly EvictedPod[], minAvailable: number): void {
    const healthy = pods.filter((pod) => pod.ready && pod.metadata.deletionTimestamp === undefined);
    this.#unseen.push({ minAvailable, healthy: healthy.map((pod) => apiPod(pod)) });
    if (this.#unseen.length <= this.#lagTicks) return;
    const seen = this.#unseen.shift() ?? this.#seen;
    this.#seen = {
      ...seen,
      healthy: seen.healthy.filter(({ metadata }) => !this.#disrupted.has(metadata.uid)),
    };
  }

  /** Whether the pod can be evicted. An eviction that needs a spare pod uses it up, and waits until the controller has seen the budget. */
  allows(pod: EvictedPod, budget: Budget): boolean {
    if (pod.metadata.deletionTimestamp !== undefined) return false;
    const { minAvailable, healthy } = this.#seen;
    const seenBudget = { minAvailable, unhealthyPodEvictionPolicy: budget.unhealthyPodEvictionPolicy };
    const withoutSpare = healthy.slice(0, minAvailable);
    if (mayEvict(pod, withoutSpare, seenBudget)) return true;
    if (minAvailable !== budget.minAvailable || !mayEvict(pod, healthy, seenBudget)) return false;
    healthy.pop();
    this.#disrupted.add(pod.metadata.uid);
    return true;
  }
}

/** The budget has no selector, so it covers all pods. */
function mayEvict(pod: EvictedPod, counted: readonly Pod[], spec: Budget): boolean {
  try {
    checkEviction(apiPod(pod), counted, [{ metadata: { name: 'edge' }, spec } as PodDisruptionBudget]);
    return true;
  } catch (error) {
    if (error instanceof KubeError) return false;
    throw error;
  }
}

function apiPod({ metadata: { uid }, ready, startsIn }: EvictedPod): Pod {
  const conditions = [{ type: 'Ready', status: ready ? 'True' : 'False' }];
  return { metadata: { uid }, status: { phase: startsIn > 0 ? 'Pending' : 'Running', conditions } } as Pod;
}
