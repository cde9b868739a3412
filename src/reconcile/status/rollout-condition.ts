import { addressWait } from '../network/address-changes.ts';
import { nodeWaitMs, type InPlace } from '../pods/in-place.ts';
import { presentPods } from '../views/evidence.ts';
import { rejectionText } from './pod-status.ts';
import { graceSeconds } from '../pods/pod-template.ts';
import { isUnschedulable, troubleOf, type PodView } from '../views/pod-view.ts';
import { inPlaceRollout } from '../pods/pods-to-drain.ts';
import { isInMinority } from '../sites/site-reports.ts';
import { met, unmet, type Finding } from './status.ts';
import type { World } from '../views/world.ts';

/** A new pod that is not ready after this time counts as stuck. */
const STUCK_MS = 60_000;

/** Whether all pods have the current template, and what delays the rollout. */
export function rolloutFinding(world: World): Finding {
  const living = presentPods(world);
  const old = living.filter((pod) => world.outdated.has(pod));
  if (old.length === 0) return met('all pods have the current template');
  const refusal = rejectionText(world);
  const inPlace = inPlaceRollout(world);
  const starting = startingPods(world);
  const isStuck =
    refusal !== undefined || starting.some((pod) => world.nowMs >= stuckAtMs(pod, inPlace, world));
  const parts = [
    `${old.length} of ${living.length} pods have an older template`,
    isInMinority(world) ? 'the rollout waits for a majority of the voters' : inPlace?.reason,
    ...starting.map(
      (pod) => `${pod.name}: ${troubleOf(pod) ?? addressWait(pod, world) ?? 'it is not ready yet'}`,
    ),
    refusal,
  ];
  const message = parts.filter((part) => part !== undefined).join('; ');
  return unmet(isStuck ? 'RolloutStuck' : 'RollingOut', message);
}

/** A new pod that fails on its node, as with a missing image. People should know at once; tools wait, since a registry may come back. */
export function failingRollout(world: World): Finding | undefined {
  if (world.outdated.size === 0) return undefined;
  const causes = startingPods(world).flatMap((pod) => {
    const trouble = troubleOf(pod);
    return trouble === undefined || isUnschedulable(pod) ? [] : `${pod.name}: ${trouble}`;
  });
  return causes.length === 0 ? undefined : unmet('RolloutStuck', causes.join('; '));
}

/** When new pods have waited long enough for a node, or count as stuck. */
export function rolloutDueTimes(world: World): number[] {
  const inPlace = inPlaceRollout(world);
  const dues = startingPods(world).map((pod) => stuckAtMs(pod, inPlace, world));
  return inPlace?.state === 'waiting' ? [...dues, inPlace.untilMs] : dues;
}

function startingPods({ pods, outdated }: World): PodView[] {
  return pods.filter((pod) => !pod.dead && !pod.terminating && !pod.ready && !outdated.has(pod));
}

/** A pod that needs the room of an old one also has the time that this one may take to leave. */
function stuckAtMs(pod: PodView, inPlace: InPlace | undefined, world: World): number {
  const usualMs = pod.startedAtMs + STUCK_MS + (world.spec.dns?.lagMs ?? 0);
  if (pod.object.unschedulable !== 'NoRoom' || inPlace?.state === 'blocked') return usualMs;
  if (inPlace?.state === 'waiting' && inPlace.untilMs < Infinity) return Infinity;
  return usualMs + nodeWaitMs(world) + graceSeconds(world.spec) * 1000;
}
