import type { BalancingLayer } from '../balancing/layer.ts';
import { Rehoming } from './rehoming.ts';

/** The offers of the pod itself, which direct endpoints to this pod and tell them of any other change. */
export interface RehomingLayer extends BalancingLayer {
  readonly rehoming: Rehoming;
}

export function newRehomingLayer(below: BalancingLayer): RehomingLayer {
  return { ...below, rehoming: new Rehoming(below) };
}
