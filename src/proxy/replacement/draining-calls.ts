import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import type { Server } from '../routes/server.ts';
import type { Replacements } from './replacements.ts';

/** How often the calls of draining servers are looked at, in ms. A server may consent at any time, and another one may start. */
const ROUND_MS = 250;

/** Dependencies of `DrainingCalls`. */
export interface DrainingCallParts extends RehomingLayer {
  readonly replacements: Replacements;
}

/** Has the calls of draining servers replaced, if `whenServerDrains` says so. */
export class DrainingCalls {
  readonly #parts: DrainingCallParts;
  readonly #rounds: RepeatedTask;

  constructor(runtime: Runtime, parts: DrainingCallParts) {
    this.#parts = parts;
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => this.#round());
    const changed = (server: Server): void => {
      if (mayBeEmptied(server)) this.#rounds.wake();
    };
    parts.servers.onChange(changed);
    parts.serverCalls.onChange(changed);
    // The settings of a server may change while it drains.
    parts.servers.onNews(() => {
      for (const server of parts.servers.troubled) changed(server);
    });
  }

  /** Returns whether there may be calls to replace. */
  #round(): boolean {
    const { serverCalls, ways } = this.#parts;
    const watched = [...serverCalls.busy].filter(mayBeEmptied);
    const draining = watched.filter((server) => server.drainCause !== undefined || ways.isDrained(server));
    for (const server of draining)
      for (const call of [...serverCalls.at(server)]) {
        if (call.servers[1] !== server) continue;
        if (ways.isDrained(server) || !isOnlyMissingInDns(server, call)) this.#consider(call);
      }
    return watched.length > 0;
  }

  #consider(call: Call): void {
    const { replacements, ways } = this.#parts;
    // The media of a caller behind a gateway might not reach a server here.
    if (ways.to(call.record.legs[0]) !== 'send') return;
    replacements.attempt(call, { cause: 'drain' });
  }
}

function mayBeEmptied({ drainCause, isAbroad, settings }: Server): boolean {
  return (drainCause !== undefined || isAbroad) && settings?.whenServerDrains === 'Replace';
}

/** A name server may return only some addresses at a time, so its answer is no reason to move a call. */
function isOnlyMissingInDns(server: Server, { record }: Call): boolean {
  const { drainCause, isCordoned, isRequested, settings } = server;
  if (drainCause !== 'unlisted' || isCordoned || isRequested) return false;
  return (settings?.addresses ?? []).some(
    ({ address, byDns, port }) =>
      address === record.legs[1].serverName && (byDns !== undefined || port === server.port),
  );
}
