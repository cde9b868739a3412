import type { Core } from '../core.ts';
import type { RehomingServices } from '../rehoming/services.ts';
import { CallReviews } from './call-reviews.ts';
import { CallTimers } from './call-timers.ts';
import { CallWaits } from './call-waits.ts';
import { KeepAlive } from './keep-alive.ts';
import { LostConnections } from './lost-connections.ts';
import { MediaWatch } from './media-watch.ts';
import { PhoneLegs } from './phone-legs.ts';
import { CallChecks } from './call-checks.ts';
import { SilentAgents } from './silent-agents.ts';
import { followSurroundings } from './surroundings.ts';

/** Refreshes sessions, and ends the calls that are over. */
export interface KeepAliveServices {
  readonly timers: CallReviews;
}

type Given = Core & RehomingServices;

export function buildKeepAlive(given: Given): KeepAliveServices {
  const phoneLegs = new PhoneLegs(given);
  const silentAgents = new SilentAgents(given);
  const mediaWatch = new MediaWatch({ ...given, silentAgents });
  const lostConnections = new LostConnections(given);
  const callChecks = new CallChecks({ ...given, silentAgents });
  const deadlines = new CallTimers(given.runtime, {
    ...given,
    lostConnections,
    mediaWatch,
    phoneLegs,
    callChecks,
    callWaits: new CallWaits(given),
    newKeepAlive: (callbacks) => new KeepAlive(given.runtime, { ...given, ...callbacks }),
  });
  const timers = new CallReviews(given.runtime, given.calls, deadlines);
  followSurroundings(given, timers);
  return { timers };
}
