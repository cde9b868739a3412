import type { PodProblem } from '../../schema/reports/listed-problem.ts';
import { criticalKeys, newProblems, TRIAL_MS } from '../../schema/reports/new-problems.ts';
import { PROBLEM_KINDS } from '../../schema/reports/problem-kinds.ts';
import { presentPods } from '../views/evidence.ts';
import type { PodView } from '../views/pod-view.ts';
import type { World } from '../views/world.ts';

// A new pod takes the place of a working one only if it has no critical problem that the old pods do not have.

/** While a rollout is halted, an old pod may be unready for this long, as in a restart of its container, before it counts as broken. */
const RECOVERY_MS = 60_000;

/** The kinds that any pod may list until it is ready. */
const OF_STARTS = Object.entries(PROBLEM_KINDS).flatMap(([name, kind]) => ('afterMs' in kind ? [name] : []));

/** A new pod, and its worst new problem. */
export interface FaultyPod {
  pod: PodView;
  problem: PodProblem;
}

/** The new pods that halt the rollout. */
export function faultyPods(world: World): FaultyPod[] {
  const lists = oldPods(world).flatMap(({ report }) => (report ? [report.status.problems] : []));
  // Pods before 0.5 list no problems, so there is nothing to compare with.
  if (lists.every((list) => list === undefined)) return [];
  const known = [...knownProblems(world), ...criticalKeys(lists.flatMap((list) => list ?? []))];
  return successors(world).flatMap((pod) => {
    const problem = newProblems(problemsOf(pod), known).find(
      ({ kind }) => pod.ready || !OF_STARTS.includes(kind),
    );
    return problem ? [{ pod, problem }] : [];
  });
}

/** The new pods that are ready, but whose problems may not be known yet. */
export function watchedPods(world: World): PodView[] {
  const ready = successors(world).filter((pod) => pod.ready);
  const isTried = ready.some(({ object }) => world.nowMs >= object.readySinceMs + TRIAL_MS);
  // An operator that has just started has no reports.
  const isComparable = oldPods(world).some(({ report }) => report !== undefined);
  return ready.filter(({ report }) => !isTried || !isComparable || report === undefined);
}

/** The new pods that cannot take the place of a working pod, even if they are ready. */
export function unprovenPods(world: World): PodView[] {
  return [...faultyPods(world).map(({ pod }) => pod), ...watchedPods(world)];
}

/** Whether an old pod is kept although it is unready, because it will probably be back, and its successor would be worse. */
export function isRecovering({ object, ready, uid }: PodView, world: World): boolean {
  if (ready || world.nowMs >= object.readySinceMs + RECOVERY_MS) return false;
  const cause = world.observed.cluster.status?.pods.find((each) => each.uid === uid)?.cause;
  return cause !== 'TemplateChanged' && faultyPods(world).length > 0;
}

/** Whether a pod has a critical problem that no pod had before the rollout. */
export function hasWorsened(pod: PodView, world: World): boolean {
  return world.outdated.size > 0 && newProblems(problemsOf(pod), knownProblems(world)).length > 0;
}

/**
 * The critical problems of the old pods when the rollout began. The status keeps them, because some go to the new pods with the calls and
 * shards, such as a failing registration at a target.
 */
export function knownProblems(world: World): readonly string[] {
  const { problems = [], rollout } = world.observed.cluster.status ?? {};
  if (rollout) return rollout.knownProblems;
  const old = oldPods(world);
  const listed = problems.filter(({ pods }) => old.some(({ name }) => pods.includes(name)));
  return criticalKeys([...listed, ...old.flatMap(problemsOf)]);
}

/** When a trial ends, or an unready old pod counts as broken. */
export function trialDueTimes(world: World): number[] {
  const recovering = oldPods(world).filter((pod) => isRecovering(pod, world));
  return [
    ...watchedPods(world).map(({ object }) => object.readySinceMs + TRIAL_MS),
    ...recovering.map(({ object }) => object.readySinceMs + RECOVERY_MS),
  ];
}

/** The living pods with an older template. */
export function oldPods(world: World): PodView[] {
  return world.outdated.size === 0 ? [] : presentPods(world).filter((pod) => world.outdated.has(pod));
}

/** After a rollback, the pods from before the rollout have the current template. They have nothing to prove. */
function successors(world: World): PodView[] {
  const oldestMs = Math.min(...oldPods(world).map(({ createdAtMs }) => createdAtMs));
  return presentPods(world).filter(
    (pod) => pod.createdAtMs >= oldestMs && !pod.terminating && !world.outdated.has(pod),
  );
}

function problemsOf({ report }: PodView): readonly PodProblem[] {
  return report?.status.problems ?? [];
}
