import { systemClock } from '../../runtime/clock.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import { SimulatedPod } from './simulated-pod.ts';
import { newSpecimens } from './specimens.ts';
import { type RealPod, WarmUp } from './warm-up.ts';

/** The warm-up of a pod, not started yet. */
export function newWarmUpLayer(
  { config, rehoming, runtime: { log } }: RehomingLayer,
  node: RealPod['node'],
): WarmUp {
  const real: RealPod = { config, node, rehoming };
  return new WarmUp({
    clock: systemClock,
    log,
    real,
    newSimulatedPod: (runtime) => new SimulatedPod(runtime, real.rehoming.policy),
    newSpecimens: (runtime) => newSpecimens(runtime, real.rehoming.policy),
  });
}
