import type { ControlState } from '../../schema/reports/control.ts';
import { parsedSpec } from '../../schema/resources/parsed-specs.ts';
import { lastValidSpec } from '../../schema/resources/sip-cluster.ts';
import { unknownFields } from '../../schema/reports/understanding.ts';
import { routesOfPods } from './config-map.ts';
import { isLost } from '../views/evidence.ts';
import type { PodView } from '../views/pod-view.ts';
import { targetsOfPods } from './target-addresses.ts';
import type { SpecInForce, World } from '../views/world.ts';

// A pod of an earlier release ignores a condition of a route that it does not know, and so would take too many calls.

/** A pod, and what it does not understand. */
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

/** Without the endpoints of Services: what the operator adds to them, a pod may ignore. */
function writtenRouting(world: World): Pick<ControlState, 'routes' | 'targets'> {
  const targets = targetsOfPods({ ...world, observed: { ...world.observed, services: {} } });
  return { routes: routesOfPods(world.spec.routes), targets };
}

/**
 * The spec with the routes and targets that were in force before it, so that the rest can go ahead, above all a new image. If they do not
 * fit its listeners, all of the former spec stays in force.
 */
export function withFormerRouting({ observed }: World, wanted: SpecInForce): SpecInForce {
  const { accepted, status } = observed.cluster;
  if (accepted === undefined) return wanted;
  const former = lastValidSpec(status) as { routes?: unknown; targets?: unknown };
  const written = { ...(JSON.parse(wanted.json) as object), routes: former.routes, targets: former.targets };
  const parsed = parsedSpec(written, status);
  if (!parsed.ok) return { ...accepted, json: status?.specInForce?.json ?? '' };
  return { spec: parsed.value, generation: accepted.generation, json: JSON.stringify(written) };
}

/**
 * What a pod gets that does not understand even the routing in force, as one that was partitioned when it changed: no route, because leaving
 * out some would send their calls to others.
 */
export function understoodRouting(
  report: NonNullable<PodView['report']>,
  { targets }: Pick<ControlState, 'targets'>,
): Pick<ControlState, 'routes' | 'targets'> {
  const isUnderstood = (target: (typeof targets)[number]): boolean =>
    unknownFields(report, { targets: [target] }).length === 0;
  return { routes: [], targets: targets.filter(isUnderstood) };
}
