import { systemClock } from '../../runtime/clock.ts';
import type { BaseServices } from '../base/services.ts';
import type { RehomingServices } from '../calls/rehoming/services.ts';
import { SimulatedPod } from './simulated-pod.ts';
import { newSpecimens } from './specimens.ts';
import { type RealPod, WarmUp } from './warm-up.ts';

type Given = BaseServices & RehomingServices;

/** The warm-up of a pod, not started yet. */
export function buildWarmUp({ config, rehoming, runtime: { log } }: Given, node: RealPod['node']): WarmUp {
  const real: RealPod = { config, node, rehoming };
  return new WarmUp({
    clock: systemClock,
    log,
    real,
    newSimulatedPod: (runtime) => new SimulatedPod(runtime, real.rehoming.policy),
    newSpecimens: (runtime) => newSpecimens(runtime, real.rehoming.policy),
  });
}
