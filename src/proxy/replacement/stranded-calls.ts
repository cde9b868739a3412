import { RepeatedTask } from '../../runtime/repeated-task.ts';
import type { Runtime } from '../base/runtime.ts';
import type { Call } from '../calls/call.ts';
import type { RehomingLayer } from '../rehoming/layer.ts';
import type { Server } from '../routes/server.ts';
import { placeOfCallee } from './policy-of.ts';
import type { Replacements } from './replacements.ts';

/** How often the servers are looked at, in ms. */
const ROUND_MS = 100;
/** The calls that are still at such a server are looked at again after so many rounds. */
const RETRY_ROUNDS = 5;

/** Dependencies of `StrandedCalls`. */
export interface StrandedCallParts extends RehomingLayer {
  readonly replacements: Replacements;
}

/**
 * Has the calls of servers beyond a lasting network partition replaced, if `whenServerLost` says so. They may still work there, so a call that gets
 * no new server stays as it is (protocol §11).
 */
export class StrandedCalls {
  readonly #parts: StrandedCallParts;
  readonly #rounds: RepeatedTask;
  #roundsToWait = 0;

  constructor(runtime: Runtime, parts: StrandedCallParts) {
    this.#parts = parts;
    this.#rounds = new RepeatedTask(runtime.wheel, ROUND_MS, () => this.#round());
    parts.mesh.onDeath(this.#rounds.wake.bind(this.#rounds));
    parts.serverCalls.onChange((server) => {
      if (!isReplaced(server) || !parts.ways.hasOutage) return;
      if (!server.isReached) this.#roundsToWait = 0;
      this.#rounds.wake();
    });
  }

  /** Returns whether there are calls whose servers may be replaced. */
  #round(): boolean {
    const { serverCalls, ways } = this.#parts;
    if (!ways.hasOutage) return false;
    const watched = [...serverCalls.busy].filter(isReplaced);
    const silent = watched.filter(isSilent);
    if (silent.length === 0 || !ways.isAnyGone) return watched.length > 0;
    if (this.#roundsToWait-- > 0) return true;
    for (const server of silent)
      for (const call of [...serverCalls.at(server)]) if (call.servers[1] === server) this.#consider(call);
    this.#roundsToWait = RETRY_ROUNDS;
    return true;
  }

  #consider(call: Call): void {
    const { replacements, ways } = this.#parts;
    const [caller] = call.record.legs;
    if (!ways.isGone(placeOfCallee(call, ways)) || ways.to(caller) === 'wait') return;
    replacements.attempt(call, { cause: 'lost', isStranded: true });
  }
}

function isReplaced({ settings }: Server): boolean {
  return settings?.whenServerLost === 'Replace';
}

/** A server that this pod reaches may have outlived the pods near it. One that is not abroad may never have been there. */
function isSilent({ hasAnswered, isAbroad, isLost, isReached, silences }: Server): boolean {
  return isAbroad ? !isReached || (hasAnswered && silences > 0) : isLost;
}
