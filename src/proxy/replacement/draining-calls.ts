import { obstacleTo } from '../../replacement/policy.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { Server } from '../routes/server.ts';
import type { ServersLayer } from '../servers/layer.ts';
import type { Candidates } from './candidates.ts';
import { policyOf } from './policy-of.ts';
import type { ReplacementResult, Replacements } from './replacements.ts';

/** How often the calls of draining servers are looked at, in ms. A server may consent at any time, and another one may start. */
const ROUND_MS = 250;
/** How long a call stays where it is after no server has taken it, in ms. */
const PAUSE_MS = 30_000;

/** Dependencies of `DrainingCalls`. */
export interface DrainingCallParts extends ServersLayer {
  readonly candidates: Candidates;
  readonly replacements: Replacements;
}

/** Has the calls of draining servers replaced, and of those in a drained site, if `whenServerDrains` says so. */
export class DrainingCalls {
  readonly #runtime: Runtime;
  readonly #parts: DrainingCallParts;
  readonly #rounds: RepeatedTask;
  readonly #pausedUntilMs = new WeakMap<Call, number>();

  constructor(runtime: Runtime, parts: DrainingCallParts) {
    this.#runtime = runtime;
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
    const { otherSites, serverCalls } = this.#parts;
    const watched = [...serverCalls.busy].filter(mayBeEmptied);
    const draining = watched.filter(
      ({ drainCause, site }) => drainCause !== undefined || otherSites.isDrained(site),
    );
    for (const server of draining)
      for (const call of [...serverCalls.at(server)]) {
        if (call.servers[1] !== server) continue;
        if (otherSites.isDrained(server.site) || !isOnlyMissingInDns(server, call)) this.#consider(call);
      }
    return watched.length > 0;
  }

  #consider(call: Call): void {
    const { candidates, replacements, sites } = this.#parts;
    const [{ peer, site }] = call.record.legs;
    // The media of a caller in the private network of another site might not reach a server here.
    if (!sites.reaches(site, peer.address)) return;
    if ((this.#pausedUntilMs.get(call) ?? 0) > this.#runtime.monotonicMs()) return;
    if (obstacleTo(call.record, policyOf(call), 'drain') || !replacements.mayBegin(call)) return;
    if (candidates.of(call, 'drain', undefined).length === 0) return;
    replacements.begin(call, { cause: 'drain', settled: this.#settled.bind(this, call) });
  }

  /** A caller that has refused one server would refuse the next. */
  #settled(call: Call, result: ReplacementResult): void {
    if (result === 'no_server') this.#pausedUntilMs.set(call, this.#runtime.monotonicMs() + PAUSE_MS);
    if (result === 'caller_refused') this.#pausedUntilMs.set(call, Infinity);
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
