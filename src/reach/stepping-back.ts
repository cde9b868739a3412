import { sortedBy } from '../common/order.ts';
import type { Comparison } from './comparison.ts';

// The rule by which a pod that cannot reach what its peers reach gives them its calls (protocol §12).

/** A `candidate` has announced that it wants to step back, so that two pods do not step back at once. */
export type Standing = 'serving' | 'candidate' | 'out';

/** What a pod knows of its site. */
export interface PoolView {
  readonly pod: string;
  readonly standing: Standing;
  /** The other living proxies. */
  readonly others: ReadonlyMap<string, Standing>;
  /** The paths that are broken at this pod. */
  readonly broken: readonly Comparison[];
}

/** The next standing of a pod, and the pods that can take its calls. */
export interface Step {
  readonly standing: Standing;
  readonly heirs: readonly string[];
}

const SERVING: Step = { standing: 'serving', heirs: [] };

/** Less than half of the pods may be out. Two pods have a third voter, so one of them may. */
function mostOut(pods: number): number {
  return Math.max(1, Math.floor((pods - 1) / 2));
}

export function nextStep({ broken, others, pod, standing }: PoolView): Step {
  const limit = mostOut(others.size + 1);
  // A path that is on the mend keeps a pod out, but takes none out.
  const failing = broken.filter(({ streak }) => streak === 0 || standing === 'out');
  // If too many pods miss a path, no choice of pods mends it.
  const own = failing.filter(({ opinions }) => opinions.filter(({ reaches }) => !reaches).length < limit);
  const isHeir = (other: string): boolean =>
    others.get(other) === 'serving' &&
    own.every(({ opinions }) =>
      opinions.some((each) => each.pod === other && each.reaches && each.takesCalls),
    );
  const heirs = [...others.keys()].filter(isHeir).sort();
  if (own.length === 0 || heirs.length === 0) return SERVING;
  const rivals = [...others, [pod, standing] as const].filter(([, each]) => each !== 'serving');
  const chosen = sortedBy(rivals, ([name, each]) => [each !== 'out', name]).slice(0, limit);
  return { standing: chosen.some(([name]) => name === pod) ? 'out' : 'candidate', heirs };
}
