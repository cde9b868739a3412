import { obstacleTo } from '../../replacement/policy.ts';
import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { Server } from '../routes/server.ts';
import type { ServersLayer } from '../servers/layer.ts';
import type { Candidates } from './candidates.ts';
import { policyOf, siteOfCallee } from './policy-of.ts';
import type { ReplacementResult, Replacements } from './replacements.ts';

/** How often the servers are looked at, in ms. */
const ROUND_MS = 100;
/** The calls that are still at such a server are looked at again after so many rounds. */
const RETRY_ROUNDS = 5;
/** How long a call stays as it is after no server has taken it, in ms. */
const PAUSE_MS = 30_000;

/** Dependencies of `StrandedCalls`. */
export interface StrandedCallParts extends ServersLayer {
  readonly candidates: Candidates;
  readonly replacements: Replacements;
}

/**
 * Has the calls of servers in a site that is gone replaced, if `whenServerLost` says so. That site may only be cut off, so a call that gets
 * no new server stays as it is (protocol §11).
 */
export class StrandedCalls {
  readonly #runtime: Runtime;
  readonly #parts: StrandedCallParts;
  readonly #rounds: RepeatedTask;
  readonly #pausedUntilMs = new WeakMap<Call, number>();
  #roundsToWait = 0;

  constructor(runtime: Runtime, parts: StrandedCallParts) {
    this.#runtime = runtime;
    this.#parts = parts;
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => this.#round());
    if (!parts.sites.exist) return;
    parts.serverCalls.onChange((server) => {
      if (!isReplaced(server)) return;
      if (!server.isReached) this.#roundsToWait = 0;
      this.#rounds.wake();
    });
  }

  /** Returns whether there are calls whose servers may be replaced. */
  #round(): boolean {
    const { otherSites, serverCalls, sites } = this.#parts;
    const watched = [...serverCalls.busy].filter(isReplaced);
    const silent = watched.filter(isSilent);
    if (silent.length === 0 || !sites.all.some((site) => otherSites.isGone(site))) return watched.length > 0;
    if (this.#roundsToWait-- > 0) return true;
    for (const server of silent)
      for (const call of [...serverCalls.at(server)]) if (call.servers[1] === server) this.#consider(call);
    this.#roundsToWait = RETRY_ROUNDS;
    return true;
  }

  #consider(call: Call): void {
    const { candidates, otherSites, replacements, sites } = this.#parts;
    const [caller] = call.record.legs;
    if (!otherSites.isGone(siteOfCallee(call))) return;
    if (otherSites.isSilent(caller.site) && !sites.reaches(caller.site, caller.peer.address)) return;
    if ((this.#pausedUntilMs.get(call) ?? 0) > this.#runtime.monotonicMs()) return;
    if (!replacements.mayBegin(call, true) || obstacleTo(call.record, policyOf(call), 'lost')) return;
    if (candidates.of(call, 'lost', undefined).length === 0) return;
    replacements.begin(call, { cause: 'lost', isStranded: true, settled: this.#settled.bind(this, call) });
  }

  /** A caller that has refused one server would refuse the next. */
  #settled(call: Call, result: ReplacementResult): void {
    if (result === 'no_server') this.#pausedUntilMs.set(call, this.#runtime.monotonicMs() + PAUSE_MS);
    if (result === 'caller_refused') this.#pausedUntilMs.set(call, Infinity);
  }
}

function isReplaced({ settings }: Server): boolean {
  return settings?.whenServerLost === 'Replace';
}

/** A server that this pod reaches may have outlived the pods of its site. One without a site may never have been there. */
function isSilent({ hasAnswered, isAbroad, isLost, isReached, silences }: Server): boolean {
  return isAbroad ? !isReached || (hasAnswered && silences > 0) : isLost;
}
