import type { Core } from '../../calls/core.ts';
import { BalanceTurns } from './balance-turns.ts';
import { countKey } from './call-keys.ts';
import { ServerAnnouncements } from './server-announcements.ts';

/** The calls of each server on all pods, by which the server for the next call is chosen. */
export interface ServerLoadServices {
  readonly turns: BalanceTurns;
}

export function buildServerLoad(given: Core): ServerLoadServices {
  const { keyPlaces, runtime, serverCalls } = given;
  const announcements = new ServerAnnouncements(runtime, given);
  serverCalls.onChange((_server, call) => {
    countKey(call, keyPlaces);
  });
  return { turns: new BalanceTurns(runtime, given, announcements) };
}
