import { abilitiesOf } from '../../../dialog/record/leg-abilities.ts';
import type { LegIndex } from '../../../dialog/record/record.ts';
import type { ProxyConfig } from '../../../schema/config/proxy-config.ts';
import { BOTH_LEGS, type Call } from '../call.ts';
import type { Liveness } from '../liveness/liveness.ts';
import { rehomedOf } from '../rehoming/rehomed-call.ts';
import type { SilentAgents } from './silent-agents.ts';

/** The time between two checks of a re-homed leg, in ms. */
const REHOMED_MS = 40_000;
/** Any leg is checked once it has not been asked, and has given no proof of life, for this long, in ms. */
const LONG_MS = 300_000;
/** Each call adds up to this much to both times, which keeps calls apart that began or moved together. */
const SPREAD_MS = 20_000;

export interface CallChecksParts {
  readonly config: ProxyConfig;
  readonly liveness: Liveness;
  readonly silentAgents: SilentAgents;
}

/**
 * Finds calls whose BYE has reached no pod: re-homed calls, whose BYE may have gone to a former pod, and long calls. A
 * check without a response does not end the call, since its media may still flow.
 */
export class CallChecks {
  readonly #parts: CallChecksParts;

  constructor(parts: CallChecksParts) {
    this.#parts = parts;
  }

  /** When the next check of an answered call is due. */
  dueMs(call: Call): number {
    return Math.min(this.#legDueMs(call, 0), this.#legDueMs(call, 1));
  }

  /** Sends the checks of a call that are due. */
  perform(call: Call, nowMs: number): void {
    const { liveness, silentAgents } = this.#parts;
    for (const leg of BOTH_LEGS) {
      const dueMs = this.#legDueMs(call, leg);
      if (dueMs > nowMs) continue;
      if (!abilitiesOf(call.record.legs[leg]).takesChecks) silentAgents.check(call, leg);
      if (!liveness.mayAsk(call, leg)) continue;
      const mayStray = this.#straysSinceMs(call, leg) < Infinity;
      liveness.ask(call, leg, mayStray ? 'strayBye' : 'longCall', {
        isWanted: () => call.isFreeFor('check', nowMs - dueMs),
        done: (answer) => {
          if (answer === 'gone' && mayStray) rehomedOf(call)?.missedBye(leg);
        },
      });
    }
  }

  #legDueMs(call: Call, index: LegIndex): number {
    const { config, liveness, silentAgents } = this.#parts;
    const { answeredMs, id, legs } = call.record;
    const leg = legs[index];
    const { takesChecks } = abilitiesOf(leg);
    const spreadMs = parseInt(id.slice(-6), 16) % SPREAD_MS;
    const straysSinceMs = takesChecks ? this.#straysSinceMs(call, index) : Infinity;
    // Other proofs do not put this check off, since the endpoint may accept an OPTIONS in any dialog.
    if (straysSinceMs < Infinity)
      return Math.max(straysSinceMs, liveness.lastCheck(leg, 'strayBye').atMs) + REHOMED_MS + spreadMs;
    if (config.calls.checkLongCalls === false || (config.calls.keepAlive && takesChecks)) return Infinity;
    const checkedMs = takesChecks ? liveness.lastCheck(leg, 'longCall').atMs : silentAgents.listenedMs(leg);
    const sinceMs = Math.max(answeredMs, leg.aliveMs, checkedMs);
    return Math.max(sinceMs + LONG_MS, call.addedMs) + spreadMs;
  }

  #straysSinceMs(call: Call, leg: LegIndex): number {
    if (this.#parts.config.rehoming.checkCalls === false) return Infinity;
    return rehomedOf(call)?.straysSinceMs(leg) ?? Infinity;
  }
}
