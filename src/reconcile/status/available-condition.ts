import type { PodView } from '../views/pod-view.ts';
import { isLeavingSite } from '../sites/site-reports.ts';
import { met, undecided, unmet, type Finding } from './status.ts';
import type { World } from '../views/world.ts';

/** Whether any pod accepts new calls. Kubernetes keeps the pods of dead nodes ready for a while, so a pod must say so, too. */
export function availableFinding({ pods }: World): Finding {
  const ready = pods.filter((pod) => pod.ready && !pod.dead);
  if (ready.some(saysReady)) return met('at least one pod is ready');
  if (ready.some((pod) => !pod.reachable))
    return undecided('PodsSilent', 'no ready pod answers the operator');
  return unmet('NoPodReady', 'no pod accepts new calls');
}

function saysReady(pod: PodView): boolean {
  return pod.reachable && (pod.report?.status.ready === true || isLeavingSite(pod));
}
