import type { Core } from '../core.ts';
import type { RehomingServices } from '../rehoming/services.ts';
import { FormerLegs } from './former-legs.ts';
import { ServerSwitch, type SwitchStart } from './server-switch.ts';

/** Gives a leg to another endpoint, and ends the dialog with the former one. */
export interface LegSwapServices {
  readonly formerLegs: FormerLegs;
  readonly newSwitch: (start: SwitchStart) => ServerSwitch;
}

type Given = Core & RehomingServices;

export function buildLegSwap(given: Given): LegSwapServices {
  const formerLegs = new FormerLegs(given);
  const parts = { ...given, formerLegs };
  given.closer.onClosed(formerLegs.callEnded.bind(formerLegs));
  return { formerLegs, newSwitch: (start) => new ServerSwitch(parts, start) };
}
