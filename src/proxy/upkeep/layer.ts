import type { RehomingLayer } from '../rehoming/layer.ts';
import { CallTimers } from './call-timers.ts';
import { PhoneLegs } from './phone-legs.ts';

/** Refreshes sessions, and ends the calls that are over. */
export interface UpkeepLayer extends RehomingLayer {
  readonly timers: CallTimers;
}

export function newUpkeepLayer(below: RehomingLayer): UpkeepLayer {
  const phoneLegs = new PhoneLegs(below, below.monotonicMs);
  return { ...below, timers: new CallTimers(below.runtime, { ...below, phoneLegs }) };
}
