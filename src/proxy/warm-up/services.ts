import { systemClock } from '../../runtime/clock.ts';
import type { MeshNode } from '../../mesh/node/mesh-node.ts';
import type { BaseServices } from '../base/services.ts';
import type { RehomingServices } from '../calls/rehoming/services.ts';
import { BINDING_KEY_PREFIX } from '../routing/location/registrations.ts';
import { SimulatedPod } from './simulated-pod.ts';
import { newSpecimens } from './specimens.ts';
import { type RealPod, WarmUp } from './warm-up.ts';

type Given = BaseServices & RehomingServices;

/** The warm-up of a pod, not started yet. */
export function buildWarmUp(
  { config, rehoming, runtime: { log } }: Given,
  node: Pick<MeshNode, 'copiesOfOthers' | 'report'>,
): WarmUp {
  const countBindingCopies = (): number => [...node.copiesOfOthers(BINDING_KEY_PREFIX, config.pod)].length;
  const real: RealPod = { config, countBindingCopies, node, rehoming };
  return new WarmUp({
    clock: systemClock,
    log,
    real,
    newSimulatedPod: (runtime) => new SimulatedPod(runtime, real.rehoming.policy),
    newSpecimens: (runtime) => newSpecimens(runtime, real.rehoming.policy),
  });
}
