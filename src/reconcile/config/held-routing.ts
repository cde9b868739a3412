import type { ControlState } from '../../schema/reports/control.ts';
import { parsedSpec, problemsInForce } from '../../schema/resources/parsed-specs.ts';
import { lastValidSpec, parseAcceptedSpec } from '../../schema/resources/sip-cluster.ts';
import { unknownFields } from '../../schema/reports/understanding.ts';
import { isEqual } from '../equal.ts';
import { routesOfPods } from './config-map.ts';
import { isLost } from '../views/evidence.ts';
import type { PodView } from '../views/pod-view.ts';
import { targetsOfPods } from './target-addresses.ts';
import type { SpecInForce, World } from '../views/world.ts';

// Holds back new routes and targets until all pods understand them. A pod of an earlier release ignores a condition of
// a route that it does not know, and so would take too many calls.

/** A pod of an earlier release, and the fields that it does not understand. */
export interface OldPod {
  pod: PodView;
  unknown: string[];
}

/** The living pods that do not understand the routes and targets of the spec. */
export function podsBehindRouting(world: World): OldPod[] {
  const routing = writtenRouting(world);
  return world.pods.flatMap((pod) => {
    if (pod.report === undefined || pod.dead || isLost(pod, world)) return [];
    const unknown = unknownFields(pod.report, routing);
    return unknown.length === 0 ? [] : [{ pod, unknown }];
  });
}

/**
 * The routes and targets as the user wrote them. The endpoints of Services are left out, because a pod may ignore the
 * fields that the operator adds to them.
 */
function writtenRouting(world: World): Pick<ControlState, 'routes' | 'targets'> {
  const targets = targetsOfPods({ ...world, observed: { ...world.observed, services: {} } });
  return { routes: routesOfPods(world.spec.routes), targets };
}

/**
 * Returns the wanted spec with the routes and targets that were in force before, so that its other changes can go
 * ahead, above all a new image. If those routes and targets do not fit the new listeners, the whole former spec stays
 * in force. Mistakes that they already had do not count, since their correction may need the new image.
 */
export function withFormerRouting({ observed }: World, wanted: SpecInForce): SpecInForce {
  const { accepted, status } = observed.cluster;
  if (accepted === undefined) return wanted;
  const former = lastValidSpec(status) as { routes?: unknown; targets?: unknown };
  const written = { ...(JSON.parse(wanted.json) as object), routes: former.routes, targets: former.targets };
  const parsed = parsedSpec(written, status);
  const known = problemsInForce(status);
  const fits = parsed.ok || parsed.problems.every((problem) => known.some((each) => isEqual(each, problem)));
  const spec = parsed.ok ? parsed.value : fits && parseAcceptedSpec(written);
  if (!spec) return { ...accepted, json: status?.specInForce?.json ?? '' };
  return { spec, generation: accepted.generation, json: JSON.stringify(written) };
}

/**
 * The routing for a pod that does not even understand the routing in force, for example because it was partitioned
 * during the change. It gets the targets that it understands, but no routes: leaving out only some routes would send
 * their calls to other routes.
 */
export function understoodRouting(
  report: NonNullable<PodView['report']>,
  { targets }: Pick<ControlState, 'targets'>,
): Pick<ControlState, 'routes' | 'targets'> {
  const isUnderstood = (target: (typeof targets)[number]): boolean =>
    unknownFields(report, { targets: [target] }).length === 0;
  return { routes: [], targets: targets.filter(isUnderstood) };
}
