import { STREAK } from '../../reach/comparison.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { Runtime } from '../base/runtime.ts';
import type { MeshView } from '../cluster/mesh-view.ts';
import type { Reachability } from '../cluster/reachability.ts';
import { SURVEY_MS } from './surveys.ts';
import type { TargetPaths } from './target-paths.ts';

const ROUND_MS = 1_000;
/** The two ends of a broken link cannot agree on which steps back, so the first by name begins so much earlier, in ms. */
const HEAD_START_MS = STREAK * SURVEY_MS;

export interface MissedPodsParts {
  readonly mesh: MeshView;
  readonly reachability: Reachability;
  readonly runtime: Runtime;
  readonly targetPaths: TargetPaths;
}

/** Has the path to each silent pod of the site compared. If the others hear that pod, it keeps calls to which this one can pass nothing. */
export function watchMissedPods({ mesh, reachability, runtime, targetPaths }: MissedPodsParts): void {
  const doubtedFromMs = new Map<string, number>();
  const rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => {
    // A pod that is really gone loses its shards, which ends these rounds.
    const owners = mesh.report().shards.map(({ owner }) => owner?.pod);
    const silent = mesh.silentPods().filter((pod) => owners.includes(pod));
    for (const [pod, fromMs] of doubtedFromMs) {
      if (mesh.isAlive(pod) || !silent.includes(pod)) doubtedFromMs.delete(pod);
      else if (runtime.monotonicMs() >= fromMs) targetPaths.doubt({ kind: 'pod', name: pod });
    }
    return doubtedFromMs.size > 0;
  });
  mesh.onDeath((pod) => {
    if (!reachability.isNear(pod)) return;
    doubtedFromMs.set(pod, runtime.monotonicMs() + (mesh.pod < pod ? 0 : HEAD_START_MS));
    rounds.wake();
  });
}
